// Runs SQL on the node's own member.

#pragma once

#include <string>
#include <vector>

#include "agent/clients/own_table.h"
#include "common/result.h"
#include "common/sql.h"
#include "common/time.h"

namespace skep::backup {

/// Fails if the statements after it would not be replicated.
inline constexpr const char* kReplicatedSession =
    "SET SESSION wsrep_on = ON, wsrep_osu_method = 'TOI'";
/// Without this, a member that is not Synced would reject or delay local statements.
inline constexpr const char* kLocalSession = "SET SESSION wsrep_on = OFF";

/// Runs `statements` as root in a new session, and returns the rows of the last one: at most 4,096,
/// with NULL as "". `timeout` applies to each. Fails with Code::NotFound if no server listens on
/// `socket`. The message of an SQL error contains its number. Thread-safe.
Result<std::vector<SqlRow>> run_sql(const std::string& socket, std::vector<std::string> statements,
                                    Duration timeout = Duration{10'000});

/// Replaces `table` with an empty one on all members, unless it is intact. Fails like run_sql().
Result<void> ensure_own_table(const std::string& socket, const agent::OwnTable& table);

}  // namespace skep::backup
