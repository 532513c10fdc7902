// Moves a cluster's skep.yaml and state directory to the service's directory.

#pragma once

#include <filesystem>
#include <string>

#include "coordinator/cluster/cluster_context.h"

namespace skep::coordinator {

/// Fails with Reason::LedgerExists if `home` has a ledger other than the one of `context`.
Result<void> check_home_is_unused(const ClusterContext& context, const std::filesystem::path& home);

/// Moves skep.yaml and the state to `home` and leaves symbolic links. After a crash at any point,
/// either exactly one ledger is in use or undo_interrupted_move() restores the original.
/// check_home_is_unused() must have succeeded.
Result<void> move_cluster_directory(const ClusterContext& context,
                                    const std::filesystem::path& file,
                                    const std::filesystem::path& home);

/// Moves the state directory back if an interrupted installation left it half moved. Idempotent.
Result<void> undo_interrupted_move(const ClusterContext& context);

/// Atomically replaces `file` with a symbolic link to `to`, keeping the original as FILE.moved.
Result<void> replace_with_link(const std::string& file, const std::string& to);

}  // namespace skep::coordinator
