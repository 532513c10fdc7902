// Sold: whether the service sells what the YAML asks for, told before anything is ordered.  Pure.

#pragma once

#include <vector>

#include "common/json.h"
#include "coordinator/config/config.h"

namespace skep::coordinator::softlayer {

/// `options`: getCreateObjectOptions; `vlans`: those of the account that the YAML names.  Each
/// fault with the line of its key.  What the service leaves out of its options is not held against
/// the YAML.
std::vector<Diagnostic> check_catalog(const Config& config, const Json& options, const Json& vlans);

/// Every VLAN that the YAML names, once.
std::vector<std::uint64_t> configured_vlans(const Config& config);

}  // namespace skep::coordinator::softlayer
