#include "agent/tasks/checksums/barrier.h"

#include <fmt/format.h>

#include "common/sql.h"

namespace skep::agent::tasks::barrier {
namespace {

std::string has_table(std::string_view name) {
  return fmt::format(
      "EXISTS (SELECT 1 FROM information_schema.TABLES"
      " WHERE TABLE_SCHEMA = 'skep_verify' AND TABLE_NAME = '{}')",
      name);
}

/// Gives up after 8 s, which is before the readers do. Outside a SELECT, the condition would lock
/// the rows that it reads, and another member's announcement would abort the statement.
std::string wait_until(const std::string& condition) {
  return fmt::format(R"sql(
BEGIN NOT ATOMIC
  DECLARE polls, met INT DEFAULT 0;
  REPEAT
    IF polls = 400 THEN
      SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'the other members did not start in time';
    END IF;
    SELECT {} INTO met;
    SET polls = polls + 1 + IF(met, 0, SLEEP(0.02));
  UNTIL met END REPEAT;
END;)sql",
                     condition);
}

}  // namespace

std::string prepare_tables(bool is_origin) {
  constexpr const char* kCatchUp = "SET wsrep_sync_wait = 1; SELECT 1; SET wsrep_sync_wait = 0";
  if (!is_origin) return wait_until(has_table("barrier") + " AND " + has_table("gate")) + kCatchUp;
  return fmt::format(
      "IF NOT {} THEN CREATE DATABASE IF NOT EXISTS skep_verify; CREATE TABLE skep_verify.gate"
      " (node VARBINARY(255) PRIMARY KEY, task BIGINT UNSIGNED) ENGINE=InnoDB; END IF;"
      " IF NOT {} THEN CREATE TABLE skep_verify.barrier (id INT PRIMARY KEY) ENGINE=InnoDB; END IF;"
      " {}",
      has_table("gate"), has_table("barrier"), kCatchUp);
}

std::string open_gate_on(const std::string& signal) {
  return fmt::format("DO GET_LOCK({}, 10); UNLOCK TABLES", quote_string(signal));
}

std::string announce(const NodeId& node, std::uint64_t task) {
  return fmt::format("REPLACE INTO skep_verify.gate VALUES ({}, {})", quote_string(node.value),
                     task);
}

std::string await_members(std::size_t members, std::uint64_t task) {
  return wait_until(
      fmt::format("(SELECT COUNT(*) FROM skep_verify.gate WHERE task = {}) = {}", task, members));
}

}  // namespace skep::agent::tasks::barrier
