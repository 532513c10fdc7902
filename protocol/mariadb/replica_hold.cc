#include "protocol/mariadb/replica_hold.h"

#include <fmt/format.h>

#include <chrono>

#include "common/sql.h"

namespace skep::protocol::replica_hold {
namespace {

constexpr const char* kHoldLock = "'skep_hold'";

std::int64_t in_seconds(Duration duration) {
  return std::chrono::floor<std::chrono::seconds>(duration).count();
}

/// A replica that starts with both of its threads stopped discards its relay log. So the applier is
/// started only while the other thread exists, which includes waiting to reconnect.
std::string if_receiving(const std::string& statements) {
  return "IF (SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE COMMAND = 'Slave_IO') > 0"
         " THEN " +
         statements + "; END IF";
}

/// Starting the applier also clears its UNTIL.
std::string restart_applier() {
  return if_receiving(fmt::format("{}; START SLAVE '{}' SQL_THREAD", pause(), kConnection));
}

/// Any account can take a named lock, so this goes on without it if it must. The holder may
/// disconnect by itself meanwhile (1094), or be committing (1095).
std::string seize_hold_lock(Duration max_wait) {
  return fmt::format(
      "BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR 1094, 1095 BEGIN END;"
      " IF GET_LOCK({0}, {1}) IS NOT TRUE THEN SET @holder = IS_USED_LOCK({0});"
      " KILL CONNECTION @holder; DO GET_LOCK({0}, 2); END IF; END",
      kHoldLock, in_seconds(max_wait));
}

}  // namespace

std::string begin() {
  return fmt::format(
      "IF GET_LOCK({}, 1) IS NOT TRUE THEN SIGNAL SQLSTATE '45000'"
      " SET MESSAGE_TEXT = 'another session holds the replica'; END IF",
      kHoldLock);
}

std::string pause() {
  return fmt::format("STOP SLAVE '{}' SQL_THREAD", kConnection);
}

// UNTIL master_gtid_pos would need both threads stopped, and a new connection to the source.
std::string apply_until(const FilePosition& position, Duration timeout) {
  const std::string file = quote_string(position.file);
  const std::string start =
      fmt::format("START SLAVE '{}' SQL_THREAD UNTIL MASTER_LOG_FILE = {}, MASTER_LOG_POS = {}",
                  kConnection, file, position.offset);
  return fmt::format("{}; DO MASTER_POS_WAIT({}, {}, {}, '{}')", if_receiving(start), file,
                     position.offset, in_seconds(timeout), kConnection);
}

std::string release() {
  return fmt::format("DO RELEASE_LOCK({})", kHoldLock);
}

std::string resume_after(Duration max_wait) {
  return fmt::format("BEGIN NOT ATOMIC {}; {}; {}; END", seize_hold_lock(max_wait),
                     restart_applier(), release());
}

std::string prevent() {
  return fmt::format("IF GET_LOCK({}, 0) IS NOT TRUE THEN {}; {}; END IF", kHoldLock,
                     seize_hold_lock(Duration{0}), restart_applier());
}

std::string skip_failed() {
  return if_receiving(fmt::format(
      "SET GLOBAL sql_slave_skip_counter = 1; START SLAVE '{}' SQL_THREAD", kConnection));
}

}  // namespace skep::protocol::replica_hold
