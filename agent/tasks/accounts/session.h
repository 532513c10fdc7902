// The SQL session in which accounts are read and changed.

#pragma once

#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "common/job_account.h"

namespace skep::agent::tasks::accounts {

/// Makes a session replicate its writes and see those of other members, whatever the global values
/// are. It fails on a member whose replication is turned off.
inline constexpr const char* kReplicatedSession =
    "SET SESSION wsrep_on=1, wsrep_OSU_method='TOI', wsrep_sync_wait=1, autocommit=1";

/// Returns the effect that runs `statements` on the local member, with a known sql_mode.
RunSql in_session(std::vector<std::string> statements);

/// Like in_session(), for a query that a job account runs.
RunSql in_job_session(const std::string& query, Grants grants);

/// Returns the error with which a task ends after a statement has failed with `cause`.
Error statement_failure(const Error& cause);

}  // namespace skep::agent::tasks::accounts
