// The listings of this version's interfaces.

#pragma once

#include "tests/unit/compatibility/listing.h"

namespace skep::compatibility {

// What operators and their scripts use: public_interfaces.cc.
Listing list_commands();
Listing list_config();
Listing list_output();
Listing list_codes();
Listing list_metrics();

// What one version of Skep sends to another, or leaves behind for it: formats.cc.
Listing list_protocol();
Listing list_ledger();
Listing list_node_files();
Listing list_repository();

/// By the name of the file in a release's directory.
inline const std::map<std::string, Listing (*)()> kInterfaces{
    {"commands.txt", list_commands},    {"config.txt", list_config},
    {"output.txt", list_output},        {"codes.txt", list_codes},
    {"metrics.txt", list_metrics},      {"protocol.txt", list_protocol},
    {"ledger.txt", list_ledger},        {"node.txt", list_node_files},
    {"repository.txt", list_repository}};

}  // namespace skep::compatibility
