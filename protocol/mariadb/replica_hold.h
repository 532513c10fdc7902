// The statements that hold a member's replica at one position of its source's binlog, and that end
// such a hold. Pure. agent/tasks/checksums/README.md explains how they work together.

#pragma once

#include <cstddef>
#include <string>

#include "common/time.h"
#include "protocol/mariadb/file_position.h"

namespace skep::protocol::replica_hold {

/// The replication connection of agent/live_import.
inline constexpr const char* kConnection = "skep_import";

/// Columns of SHOW ALL SLAVES STATUS. Each error's text follows its number.
namespace column {
inline constexpr std::size_t kSqlState = 1;
inline constexpr std::size_t kSourceHost = 3;
inline constexpr std::size_t kSourcePort = 5;
inline constexpr std::size_t kAppliedFile = 11;
inline constexpr std::size_t kIoRunning = 12;
inline constexpr std::size_t kSqlRunning = 13;
inline constexpr std::size_t kIgnoredTables = 19;
inline constexpr std::size_t kSkipCounter = 22;
inline constexpr std::size_t kAppliedOffset = 23;
inline constexpr std::size_t kUntil = 25;
inline constexpr std::size_t kSecondsBehind = 34;
inline constexpr std::size_t kIoErrno = 36;
inline constexpr std::size_t kSqlErrno = 38;
inline constexpr std::size_t kUsingGtid = 44;
}  // namespace column

/// The server ends a hold after this time, whatever the agent does.
inline constexpr Duration kMaxTime{10'000};

/// Makes the session the holder, or fails if there is another.
std::string begin();
/// For the holder. The replica keeps receiving.
std::string pause();
/// For the holder, after pause(). Waits until the replica is at `position`, but at most for
/// `timeout`, and does not say which. The replica applies nothing after `position`.
std::string apply_until(const FilePosition& position, Duration timeout);
/// For the holder. Disconnecting does the same. Only resume_after() lets the replica continue.
std::string release();

/// Waits for the holder to release the replica, disconnects it after `max_wait`, and lets the
/// replica apply again. The statement finishes even if its own client has gone.
std::string resume_after(Duration max_wait);
/// Ends any hold at once, and prevents another for as long as this session lasts.
std::string prevent();

/// After prevent(), with kConnection as the session's default: lets an applier that has failed go
/// on with the next transaction. It fails if the applier runs.
std::string skip_failed();

}  // namespace skep::protocol::replica_hold
