// The statements with which members start a transaction at the same seqno. README.md explains how.

#pragma once

#include <cstdint>
#include <string>

#include "common/ids.h"

namespace skep::agent::tasks::barrier {

/// A reader watches for the barrier in the process list, and turns off sql_log_bin. No application
/// can use these rights, because a reader never opens a view.
inline constexpr const char* kReaderGrant = "SELECT, PROCESS, BINLOG ADMIN ON *.*";

/// Begins each session. The cluster's own defaults must not affect the result.
inline constexpr const char* kSessionSettings = R"sql(
SET NAMES utf8mb4;
SET SESSION sql_mode = '', time_zone = '+00:00', autocommit = 1, max_statement_time = 0,
  sql_select_limit = 18446744073709551615, sql_big_selects = 1, lock_wait_timeout = 10,
  wait_timeout = 604800, idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0,
  wsrep_sync_wait = 0, wsrep_OSU_method = 'TOI', tx_read_only = 0;
SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ;
)sql";

/// The origin creates the tables, and the other members wait for them. Even CREATE TABLE IF NOT
/// EXISTS would stop the cluster if it came when a gate is closed.
std::string prepare_tables(bool is_origin);

/// A gate stays closed while its reader holds a named lock, the *signal*. No application can guess
/// its name, which this returns.
inline constexpr const char* kHoldSignal =
    "SET wait_timeout = 2, @signal = CURRENT_USER(); DO GET_LOCK(@signal, 0); SELECT @signal";
inline constexpr const char* kCloseGate =
    "SET wait_timeout = 2; LOCK TABLES skep_verify.barrier READ";
std::string open_gate_on(const std::string& signal);

/// Returns the seqno, or no row unless the barrier was waiting both before and after the snapshot.
/// With sql_log_bin, rolling back to the savepoint would not release metadata locks.
inline constexpr const char* kSnapshotAtBarrier = R"sql(
SET sql_log_bin = 0;
BEGIN NOT ATOMIC
  DECLARE waiting, polls INT DEFAULT 0;
  DECLARE seqno BIGINT;
  DECLARE barrier CURSOR FOR SELECT COUNT(*) FROM information_schema.PROCESSLIST
    WHERE STATE = 'Waiting for table metadata lock'
      AND INFO LIKE 'TRUNCATE TABLE skep_verify.barrier';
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
END;
SAVEPOINT aligned)sql";

/// Tells the origin that this member's reader is watching.
std::string announce(const NodeId& node, std::uint64_t task);
/// Fails unless all `members` announce themselves in time.
std::string await_members(std::size_t members, std::uint64_t task);
/// Unlike other DDL, this does not make agent/catalog scan the schemas again.
inline constexpr const char* kRunBarrier = "TRUNCATE TABLE skep_verify.barrier";

}  // namespace skep::agent::tasks::barrier
