#include "agent/health/sessions_probe.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "agent/workload/redact.h"
#include "common/strings.h"

namespace skep::agent {
namespace {

constexpr Duration kSessionsInterval{4'000};
constexpr Duration kSessionsTimeout{3'000};
/// A query that has timed out may still occupy a connection, so it is not repeated soon.
constexpr Duration kSessionsRetryInterval{12'000};

/// InnoDB reports the start of a transaction in the system's time zone.
constexpr const char* kSessionsSettings =
    "SET NAMES utf8mb4, wsrep_sync_wait = 0, sql_mode = '', time_zone = 'SYSTEM',"
    " sql_big_selects = 1, sql_select_limit = 1000, max_statement_time = 2";

/// Returns three figures about the server, joined with each running statement if there is any.
/// A session that is idle in a transaction has a row without a statement, as it may hold locks.
/// The agent's own statements are left out. They use the socket, and begin with a comment. So are
/// causal reads on the socket, which show as the state "starting".
constexpr const char* kSessionsQuery = R"(SELECT @@max_connections,
  (SELECT MAX(TIMESTAMPDIFF(SECOND, trx_started, NOW())) FROM information_schema.INNODB_TRX
    WHERE trx_mysql_thread_id > 0),
  (SELECT COUNT(*) FROM information_schema.PROCESSLIST
    WHERE USER = 'system user' AND STATE LIKE 'Waiting for%lock'),
  ID, USER, DB, ROUND(TIME_MS), STATE, LEFT(INFO, 2000)
FROM (SELECT 1) AS one LEFT JOIN information_schema.PROCESSLIST
  ON ID <> CONNECTION_ID() AND USER NOT IN ('system user', 'skep_monitor') AND IF(INFO IS NULL,
    COMMAND = 'Sleep' AND TIME_MS >= 1000
      AND ID IN (SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX),
    HOST <> 'localhost'
      OR (TIME_MS >= 1000 AND NOT (STATE <=> 'starting') AND INFO NOT LIKE '/* skep %'))
ORDER BY TIME_MS DESC LIMIT )";
constexpr std::size_t kSessionsColumns = 9;

std::optional<protocol::SessionSummary> read_sessions(const EffectResult& result) {
  const auto rows = as<Rows>(result);
  if (!rows || rows->rows.empty()) return std::nullopt;
  const auto number = [](const std::string& cell) {
    return parse_integer<std::uint32_t>(cell).value_or(0);
  };
  const auto text = [](const std::string& cell) {
    return truncated(cell, protocol::kMaxStatementBytes);
  };
  protocol::SessionSummary sessions;
  for (const std::vector<std::string>& row : rows->rows) {
    if (row.size() != kSessionsColumns) return std::nullopt;
    sessions.max_connections = number(row[0]);
    sessions.longest_transaction = std::chrono::seconds(number(row[1]));
    sessions.applier_blocked = number(row[2]) > 0;
    const auto id = parse_integer<std::uint64_t>(row[3]);
    if (!id || sessions.statements.size() == protocol::kMaxRunningStatements) break;
    const std::string statement =
        row[8].empty() ? "(idle in transaction)" : workload::redact_statement(row[8]);
    sessions.statements.push_back({.id = *id,
                                   .user = text(row[4]),
                                   .database = text(row[5]),
                                   .duration = Duration(number(row[6])),
                                   .state = text(row[7]),
                                   .text = text(statement)});
  }
  return sessions;
}

}  // namespace

bool SessionsProbe::enabled(const HealthState& state) const {
  return state.member.answered && state.member.ready;
}

Effect SessionsProbe::request(const HealthState& state) const {
  return RunSql{.socket = state.socket,
                .statements = {kSessionsSettings,
                               kSessionsQuery + std::to_string(protocol::kMaxRunningStatements)},
                .timeout = kSessionsTimeout};
}

Duration SessionsProbe::on_result(const EffectResult& result, HealthState& state, Tick) const {
  state.run.sessions = read_sessions(result);
  return state.run.sessions ? kSessionsInterval : kSessionsRetryInterval;
}

}  // namespace skep::agent
