// skep restore --database NAME --as NEW: recovers one database next to the live one.

#pragma once

#include "coordinator/cli/commands/restore/target.h"

namespace skep::coordinator::restoring {

/// Runs the extract job, prints its result and returns the exit status. It replaces nothing, so it
/// needs no confirmation.
Result<int> recover_database(const Invocation& invocation, const ClusterContext& context,
                             const RestoreOptions& options, const protocol::RestoreTarget& target);

}  // namespace skep::coordinator::restoring
