// Turns the arguments of `skep restore` into a point that the repository is known to contain.

#pragma once

#include <string>

#include "coordinator/cli/backup_client.h"
#include "coordinator/cli/commands/commands.h"
#include "protocol/backup/target.h"

namespace skep::coordinator::restoring {

/// Fails with Code::Invalid if the time or the GTID is malformed, or the backup is "latest".
Result<protocol::RestoreTarget> parse_target(const RestoreOptions& options, Utc now);

/// Looks `target` up in the repository. Fails if it cannot be restored, or with
/// Reason::RepositoryOfOtherCluster unless the owner is `cluster` or named by --from-cluster.
Result<protocol::ResolvedTarget> resolve_target(const BackupClient& client,
                                                const protocol::RestoreTarget& target,
                                                const std::string& cluster,
                                                const std::string& from_cluster);

/// Returns lines that describe the point and the backup that it starts from.
std::string target_text(const protocol::ResolvedTarget& point,
                        std::optional<Duration> copy_time = {});

/// Returns a line of warning if the operator has `requested` the latest point, but that does not
/// lead to the present data, whose timeline is `state_uuid`. Otherwise returns "".
std::string other_timeline_warning(const protocol::RestoreTarget& requested,
                                   const protocol::ResolvedTarget& point,
                                   const std::string& state_uuid);

}  // namespace skep::coordinator::restoring
