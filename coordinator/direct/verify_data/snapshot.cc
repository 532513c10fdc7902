#include "coordinator/direct/verify_data/snapshot.h"

#include <algorithm>
#include <utility>

#include "common/random.h"
#include "common/strings.h"
#include "protocol/mariadb/tables.h"

namespace skep::coordinator::verify_data {
namespace {

/// A reader watches for the barrier in the process list, and turns off sql_log_bin. No application
/// can use these rights, because a reader never opens a view.
constexpr const char* kReaderGrant = "SELECT, PROCESS, BINLOG ADMIN ON *.*";
/// The listing opens every table.
constexpr Duration kListTimeout = std::chrono::hours(6);

// The cluster's own defaults must not affect the result.
constexpr const char* kSessionSettings = R"(
SET NAMES utf8mb4;
SET SESSION sql_mode = '', time_zone = '+00:00', autocommit = 1, max_statement_time = 0,
  sql_select_limit = 18446744073709551615, sql_big_selects = 1, lock_wait_timeout = 10,
  wait_timeout = 600, idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0,
  wsrep_sync_wait = 0, wsrep_OSU_method = 'TOI';
SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ;
)";

constexpr const char* kCreateBarrier = R"(
CREATE DATABASE IF NOT EXISTS skep_verify;
CREATE TABLE IF NOT EXISTS skep_verify.barrier (id INT PRIMARY KEY) ENGINE=InnoDB;
)";
constexpr const char* kCatchUp = "SET wsrep_sync_wait = 1; SELECT 1; SET wsrep_sync_wait = 0;\n";

// A gate stays closed while its reader holds the named lock @signal.
constexpr const char* kHoldSignal = "SET wait_timeout = 2; DO GET_LOCK(@signal, 0);\n";
constexpr const char* kCloseGate = "SET wait_timeout = 2; LOCK TABLES skep_verify.barrier READ;\n";
constexpr const char* kOpenGateOnSignal = "DO GET_LOCK(@signal, 10); UNLOCK TABLES;\n";
constexpr const char* kBarrier = "ALTER TABLE skep_verify.barrier COMMENT '';\n";

// Returns the seqno, or no row unless the barrier was waiting both before and after the snapshot.
// With sql_log_bin, rolling back to the savepoint would not release metadata locks.
constexpr const char* kSnapshotAtBarrier = R"(
SET sql_log_bin = 0;
DELIMITER //
BEGIN NOT ATOMIC
  DECLARE waiting, polls INT DEFAULT 0;
  DECLARE seqno BIGINT;
  DECLARE barrier CURSOR FOR SELECT COUNT(*) FROM information_schema.PROCESSLIST
    WHERE STATE = 'Waiting for table metadata lock'
      AND INFO LIKE 'ALTER TABLE skep_verify.barrier %';
  REPEAT
    SET polls = polls + 1 + SLEEP(0.005);
    OPEN barrier; FETCH barrier INTO waiting; CLOSE barrier;
  UNTIL waiting OR polls = 2000 END REPEAT;
  IF waiting THEN
    START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY;
    SELECT VARIABLE_VALUE INTO seqno FROM information_schema.GLOBAL_STATUS
      WHERE VARIABLE_NAME = 'WSREP_LAST_COMMITTED';
    OPEN barrier; FETCH barrier INTO waiting; CLOSE barrier;
  END IF;
  DO RELEASE_LOCK(@signal);
  SET wait_timeout = 3600;
  SELECT seqno FROM DUAL WHERE waiting;
END //
DELIMITER ;
SAVEPOINT aligned;
)";

/// Returns what kSnapshotAtBarrier returned on each member.
Result<RowsByMember> run_barrier(Sessions& origin, Sessions& gates, Sessions& readers) {
  const std::string setup = kSessionSettings + std::string(kCatchUp) + "SET @signal = 'skep." +
                            std::to_string(SystemRandom().next()) + "';\n";
  const std::pair<Sessions&, std::string> preparations[] = {{origin, setup + kCreateBarrier},
                                                            {gates, setup},
                                                            {readers, setup},
                                                            {readers, kHoldSignal},
                                                            {gates, kCloseGate}};
  for (const auto& [sessions, statements] : preparations) {
    RETURN_IF_ERROR(sessions.query(statements));
  }
  RETURN_IF_ERROR(gates.send(kOpenGateOnSignal));
  RETURN_IF_ERROR(readers.send(kSnapshotAtBarrier));
  RETURN_IF_ERROR(origin.query(kBarrier));
  return readers.query("");
}

}  // namespace

Result<Sessions> Sessions::open(const std::vector<Member>& members, const Grants& grants) {
  Sessions all;
  for (const Member& member : members) {
    auto session = member.connect(grants);
    if (!session) return std::move(session).error().within(member.name.value);
    all.names_.push_back(member.name);
    all.sessions_.push_back(std::move(*session));
  }
  return all;
}

Result<void> Sessions::send(std::size_t member, const std::string& statements) {
  auto sent = sessions_[member]->send(statements);
  if (!sent) return std::move(sent).error().within(names_[member].value);
  return {};
}

Result<void> Sessions::send(const std::string& statements) {
  for (std::size_t i = 0; i < sessions_.size(); ++i) {
    RETURN_IF_ERROR(send(i, statements));
  }
  return {};
}

Result<RowsByMember> Sessions::query(const std::string& statements, Duration timeout) {
  RETURN_IF_ERROR(send(statements));
  RowsByMember all;
  for (std::size_t i = 0; i < sessions_.size(); ++i) {
    auto rows = sessions_[i]->receive(timeout);
    if (!rows) return std::move(rows).error().within(names_[i].value);
    all.push_back(std::move(*rows));
  }
  return all;
}

Result<Snapshot> take_snapshot(const std::vector<Member>& members) {
  // The origin and the gates touch only Skep's own table.
  ASSIGN_OR_RETURN(auto origin, Sessions::open({members.front()}, {}));
  ASSIGN_OR_RETURN(auto gates, Sessions::open(members, {}));
  ASSIGN_OR_RETURN(auto readers, Sessions::open(members, {kReaderGrant}));

  ASSIGN_OR_RETURN(const auto seqnos, run_barrier(origin, gates, readers));
  const std::vector<SqlRow>& first = seqnos.front();
  if (first.empty() || std::ranges::count(seqnos, first) != std::ssize(members))
    return Error{Code::Unavailable, "the members did not reach the same seqno in time"};

  ASSIGN_OR_RETURN(auto listers, Sessions::open(members, {kDescribeTables}));
  ASSIGN_OR_RETURN(auto listings,
                   listers.query(kSessionSettings + protocol::list_tables_sql(), kListTimeout));
  return Snapshot{std::move(readers), std::move(listings),
                  parse_integer<std::int64_t>(first[0][0]).value_or(-1)};
}

}  // namespace skep::coordinator::verify_data
