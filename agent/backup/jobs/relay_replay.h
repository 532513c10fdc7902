// Replays archived transactions by giving them to a scratch server as its relay log.
//
// Unlike `mariadb-binlog | mariadb`, the replication thread needs little memory for a statement
// that changed gigabytes of rows, and it runs each statement exactly as Galera's appliers did.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "agent/backup/archive/resolve.h"
#include "agent/backup/jobs/job_context.h"
#include "agent/backup/scratch/server.h"
#include "protocol/mariadb/gtid.h"

namespace skep::backup {

/// Returns the options that a server needs for replay_plan().
std::vector<std::string> replay_server_options();

struct ReplayTarget {
  const ScratchDirectory& scratch;
  ScratchServer& server;
  unsigned threads;  // With 1, the replay is serial.
  /// Is set to the last of the cluster's own transactions that was applied, also after a failure.
  std::optional<protocol::Gtid>& last_applied;
};

/// Returns the number of transactions. Fails like write_replay(), or with Reason::ReplayFailed if
/// the server rejects a transaction, crashes or stalls. Its data must then be discarded.
Result<std::uint64_t> replay_plan(const JobContext& job, const RestorePlan& plan,
                                  const ReplayTarget& target);

}  // namespace skep::backup
