#include "agent/health/sessions_probe.h"

#include <fmt/format.h>

#include <algorithm>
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
constexpr Duration kDigestsInterval{10'000};
constexpr Duration kMinCommitWait{1'000};
/// Later waits are unlikely to be for the same session.
constexpr Duration kLockHolderMemory{60'000};
/// A query that has timed out may still occupy a connection, so it is not repeated soon.
constexpr Duration kSessionsRetryInterval{12'000};

/// Returns seven figures about the server, joined with each running statement if there is any.
/// A session that is idle in a transaction has a row without a statement, as it may hold locks.
/// The agent's own statements are left out. They use the socket, and begin with a comment. So are
/// causal reads on the socket, which show as the state "starting".
constexpr std::string_view kSessionsQuery = R"(SELECT @@max_connections,
  (SELECT MAX(TIMESTAMPDIFF(SECOND, trx_started, NOW())) FROM information_schema.INNODB_TRX
    WHERE trx_mysql_thread_id > 0),
  (SELECT ROUND(MAX(TIME_MS)) FROM information_schema.PROCESSLIST WHERE USER <> 'system user'
    AND STATE RLIKE '^Commit$|^Waiting (for (certification|TOI|flow|backup)|to execute in)'),
  (SELECT ROUND(MAX(TIME_MS)) FROM information_schema.PROCESSLIST
    WHERE USER <> 'system user' AND STATE LIKE 'Waiting for table%'),
  ID, USER, DB, ROUND(TIME_MS), STATE, LEFT(INFO, 2000),
  (SELECT MAX(TIMESTAMPDIFF(MICROSECOND, trx_wait_started, NOW(3))) DIV 1000
    FROM information_schema.INNODB_TRX),
  (SELECT COUNT(*) FROM information_schema.PROCESSLIST
    WHERE HOST NOT IN ('', 'localhost')
    AND USER NOT RLIKE '^(skep_monitor|skep_site_|unauthenticated user)'),
  (SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE HOST NOT IN ('', 'localhost')
    AND INFO IS NOT NULL AND TIME_MS >= {slow_ms}
    AND STATE NOT RLIKE '^(Waiting|Commit|User |starting)')
FROM (SELECT 1) AS one LEFT JOIN information_schema.PROCESSLIST
  ON ID <> CONNECTION_ID() AND USER NOT RLIKE '^(system user|skep_monitor|skep_site_)'
  AND IF(INFO IS NULL,
    COMMAND = 'Sleep' AND TIME_MS >= 1000
      AND ID IN (SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX),
    HOST <> 'localhost'
      OR (TIME_MS >= 1000 AND NOT (STATE <=> 'starting') AND INFO NOT LIKE '/* skep %'))
ORDER BY TIME_MS DESC LIMIT {limit})";
constexpr std::size_t kSessionsColumns = 13;

std::uint32_t cell_number(const std::string& cell) {
  return parse_integer<std::uint32_t>(cell).value_or(0);
}

bool is_session_list(const Rows& rows) {
  return !rows.rows.empty() && std::ranges::all_of(rows.rows, [](const auto& row) {
    return row.size() == kSessionsColumns;
  });
}

protocol::SessionSummary read_sessions(const Rows& rows) {
  const auto text = [](const std::string& cell) {
    return truncated(cell, protocol::kMaxStatementBytes);
  };
  protocol::SessionSummary sessions;
  for (const std::vector<std::string>& row : rows.rows) {
    sessions.max_connections = cell_number(row[0]);
    sessions.longest_transaction = std::chrono::seconds(cell_number(row[1]));
    sessions.clients = cell_number(row[11]);
    sessions.slow_statements = cell_number(row[12]);
    const auto id = parse_integer<std::uint64_t>(row[4]);
    if (!id || sessions.statements.size() == protocol::kMaxRunningStatements) break;
    const std::string statement =
        row[9].empty() ? "(idle in transaction)" : workload::redact_statement(row[9]);
    sessions.statements.push_back({.id = *id,
                                   .user = text(row[5]),
                                   .database = text(row[6]),
                                   .duration = Duration(cell_number(row[7])),
                                   .state = text(row[8]),
                                   .text = text(statement)});
  }
  return sessions;
}

}  // namespace

bool SessionsProbe::enabled(const HealthState& state) const {
  return state.member.answered && state.member.ready;
}

Effect SessionsProbe::request(const HealthState& state) const {
  const std::string query = fmt::format(fmt::runtime(kSessionsQuery),
                                        fmt::arg("slow_ms", protocol::kSlowStatement.count()),
                                        fmt::arg("limit", protocol::kMaxRunningStatements));
  return RunSql{.socket = state.socket,
                .statements = {kProcessListSession, query},
                .timeout = kSessionsTimeout};
}

Duration SessionsProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  MemberRun& run = state.run;
  run.sessions.reset();
  run.commit_waiting_since.reset();
  run.lock_wait = run.row_lock_wait = {};
  const auto rows = as<Rows>(result);
  if (!rows || !is_session_list(*rows)) return kSessionsRetryInterval;
  run.sessions = read_sessions(*rows);
  run.lock_wait = Duration(cell_number(rows->rows[0][3]));
  run.row_lock_wait = Duration(cell_number(rows->rows[0][10]));
  if (run.has_lock_waits()) {
    state.outcomes.lock_waits.add(now - kSessionsInterval, now);
  } else {
    state.outcomes.lock_waits.end();
    if (!state.outcomes.lock_waits.has_recent(kLockHolderMemory, now))
      state.outcomes.last_lock_holder.reset();
  }
  // That is the age of the statement, which may have spent most of it on other work.
  const Duration committing(cell_number(rows->rows[0][2]));
  if (committing >= kMinCommitWait)
    run.commit_waiting_since = now - std::min(committing, kSessionsInterval);
  return kSessionsInterval;
}

bool DigestsProbe::enabled(const HealthState& state) const {
  return state.member.answered && state.member.ready;
}

Effect DigestsProbe::request(const HealthState& state) const {
  RunSql sql{.socket = state.socket,
             .statements = state.run.digests.next_statements(),
             .timeout = kSessionsTimeout};
  sql.statements.insert(sql.statements.begin(), kProcessListSession);
  return sql;
}

Duration DigestsProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  const auto rows = as<Rows>(result);
  if (rows) state.run.digests.add(*rows, now);
  return rows && state.run.digests.must_reset() ? Duration{0} : kDigestsInterval;
}

}  // namespace skep::agent
