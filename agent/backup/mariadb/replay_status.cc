#include "agent/backup/mariadb/replay_status.h"

#include <algorithm>

#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// The server has no other sessions, so workers that all wait are waiting for each other.
constexpr Duration kWorkerDeadlockLimit = std::chrono::seconds(10);
constexpr std::size_t kMaxReplayErrorLength = 400;

// Waiting in the server is much cheaper than starting a client for each check. The counters are
// those that neither an idle server nor this query changes. InnoDB's count of reads and writes
// includes the files in which ALTER TABLE sorts.
constexpr std::string_view kReplayStatusQuery = R"(
DELIMITER //
BEGIN NOT ATOMIC waiting: FOR i IN 1..250 DO
  DO SLEEP(0.02);
  IF NOT EXISTS (SELECT 1 FROM information_schema.processlist
                 WHERE command IN ('Slave_SQL', 'Slave_worker')
                 AND IFNULL(state, '') NOT RLIKE 'has read all|Waiting for work') THEN LEAVE waiting; END IF;
END FOR; END //
SHOW SLAVE STATUS //
SELECT @@gtid_slave_pos, GROUP_CONCAT(variable_value) FROM information_schema.global_status
  WHERE variable_name IN ('Innodb_buffer_pool_read_requests', 'Innodb_data_reads',
    'Innodb_data_writes', 'Innodb_lsn_current', 'Rows_read', 'Handler_write', 'Key_writes') //
SELECT DISTINCT IFNULL(state, '') FROM information_schema.processlist
  WHERE command IN ('Slave_SQL', 'Slave_worker')
  AND IFNULL(state, '') NOT RLIKE 'has read all|Waiting for work')";

// Columns of SHOW SLAVE STATUS.
constexpr std::size_t kRelayLogFile = 7;
constexpr std::size_t kRelayLogPos = 8;
constexpr std::size_t kSlaveSqlRunning = 11;
constexpr std::size_t kLastError = 19;

Error replay_failed(std::string cause, std::vector<std::string> evidence) {
  return {Code::Corrupt,
          "an archived transaction cannot be applied to the backup",
          Reason::ReplayFailed,
          {.cause = std::move(cause) + " The live data was not changed.",
           .evidence = std::move(evidence)}};
}

}  // namespace

std::optional<protocol::Gtid> RelayLog::gtid_before(std::uint64_t offset,
                                                    std::uint32_t domain) const {
  std::optional<protocol::Gtid> last;
  for (const Transaction& each : transactions) {
    if (each.begin < offset && each.gtid.domain == domain) last = each.gtid;
  }
  return last;
}

std::optional<protocol::Gtid> RelayLog::gtid_from(std::uint64_t offset) const {
  const auto found = std::ranges::lower_bound(transactions, offset, {}, &Transaction::begin);
  if (found == transactions.end()) return std::nullopt;
  return found->gtid;
}

// The lines are: their number, the relay log's path, and the offset.
std::uint64_t parse_relay_log_info(std::string_view text) {
  const auto lines = split_lines(text);
  if (lines.size() < 3 || !lines[1].ends_with(kRelayLogName)) return 0;
  return parse_integer<std::uint64_t>(lines[2]).value_or(0);
}

bool ReplayStatus::has_applied(const RelayLog& relay) const {
  const bool is_read = relay_log != kRelayLogName || offset == relay.size;
  const bool is_committed =
      relay.transactions.empty() || contains(gtids, to_string(relay.transactions.back().gtid));
  return is_running && is_read && is_committed;
}

std::string_view replay_status_query() {
  return kReplayStatusQuery;
}

ReplayStatus parse_replay_status(const std::vector<SqlRow>& rows) {
  if (rows.size() < 2 || rows[0].size() <= kLastError || rows[1].size() != 2)
    return {.error = "no replication status"};
  const SqlRow& slave = rows[0];
  ReplayStatus status{.is_running = slave[kSlaveSqlRunning] == "Yes",
                      .error = slave[kLastError],
                      .relay_log = slave[kRelayLogFile],
                      .offset = parse_integer<std::uint64_t>(slave[kRelayLogPos]).value_or(0),
                      .gtids = split(rows[1][0], ','),
                      .work = rows[1][1]};
  for (std::size_t i = 2; i < rows.size(); ++i) status.states.push_back(join(rows[i], ""));
  return status;
}

ReplayStallDetector::Verdict ReplayStallDetector::judge(const ReplayStatus& status, Tick now) {
  const bool has_worked = status.work != previous_.work || status.offset != previous_.offset;
  previous_ = status;
  if (has_worked) {
    worked_at_ = now;
    return Verdict::Working;
  }
  const bool all_wait = std::ranges::all_of(
      status.states, [](const std::string& state) { return state.starts_with("Waiting for "); });
  const Duration limit = is_parallel_ && all_wait ? kWorkerDeadlockLimit : kReplayStallLimit;
  return now - worked_at_ < limit ? Verdict::Waiting : Verdict::Stalled;
}

Error replay_rejected(const ReplayStatus& status) {
  // The rest of the message quotes the statement, which can contain a password.
  const std::string message = first_line(status.error.substr(0, status.error.find(" Query: ")));
  return replay_failed("MariaDB rejects it.", {truncated(message, kMaxReplayErrorLength)});
}

Error replay_stalled(const ReplayStatus& status) {
  const auto minutes = std::chrono::duration_cast<std::chrono::minutes>(kReplayStallLimit).count();
  std::vector<std::string> evidence;
  if (!status.states.empty()) evidence.push_back("state: " + join(status.states, "; "));
  return replay_failed("MariaDB has done no work on it for " + plural(minutes, "minute") + ".",
                       std::move(evidence));
}

Error explain_replay_failure(Error error, const std::optional<protocol::Gtid>& failed,
                             const std::optional<protocol::Gtid>& last_applied) {
  if (error.reason == Reason::BackupDamaged) {
    std::vector<std::string> evidence{error.message};
    for (const std::string& line : error.explanation.evidence) {
      if (mentions_any(line, {"assertion", "innodb"})) evidence.push_back(line);
    }
    error = replay_failed("MariaDB crashes while it applies it.", std::move(evidence));
  }
  if (error.reason != Reason::ReplayFailed) return error;
  if (failed) {
    error.message =
        "the archived transaction " + to_string(*failed) + " cannot be applied to the backup";
  }
  if (last_applied)
    error.explanation.evidence.push_back("last GTID applied: " + to_string(*last_applied));
  error.explanation.fix = {
      "Take a new backup with `skep backup create`.",
      last_applied ? "To restore, name a later backup, or stop earlier with --to-gtid " +
                         to_string(*last_applied)
                   : "To restore, name a later backup, or this one without a time or GTID."};
  return error;
}

}  // namespace skep::backup
