// Replays archived transactions by giving them to a scratch server as its relay log.
//
// Unlike `mariadb-binlog | mariadb`, the replication thread needs little memory for a statement
// that changed gigabytes of rows, and it runs each statement exactly as Galera's appliers did.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "agent/backup/archive/resolve.h"
#include "agent/backup/jobs/job_context.h"
#include "agent/backup/scratch/server.h"

namespace skep::backup {

/// Returns the options that a server needs for replay_plan().
std::vector<std::string> replay_server_options(unsigned threads);

/// Returns the number of transactions. Fails with Reason::ReplayFailed, or like write_replay().
Result<std::uint64_t> replay_plan(const JobContext& job, const RestorePlan& plan,
                                  const ScratchDirectory& scratch, ScratchServer& server);

}  // namespace skep::backup
