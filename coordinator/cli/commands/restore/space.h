// Checks, for a dry run, whether the nodes have the space for a restore. Pure.

#pragma once

#include <string>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/model/view/view.h"
#include "protocol/backup/target.h"

namespace skep::coordinator::restoring {

/// Returns sentences that say what is needed, and on which nodes that could not be checked. Any
/// data node may have to prepare the copy. With --database, only `job_node` does, if it is known.
/// Fails with Reason::NoSpaceToSetAside.
Result<std::string> check_space(const View& view, const protocol::ResolvedTarget& point,
                                const RestoreOptions& options, const NodeId& job_node);

}  // namespace skep::coordinator::restoring
