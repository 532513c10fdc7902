// What the ledger knows about a live import, and the part of the specs that follows from it.

#pragma once

#include <optional>

#include "coordinator/model/policy_input.h"
#include "protocol/spec/live_import.h"

namespace skep::coordinator {

/// Returns nullopt if the cluster has never followed a server. After an import, the spec says that
/// it has ended, so that a member that was away deletes the source's password when it returns.
std::optional<protocol::ImportSpec> build_import_spec(const PolicyInput& input);

/// Returns the changes that start, resume or end the import.
FactUpdates record_import(const ImportChange& change);

}  // namespace skep::coordinator
