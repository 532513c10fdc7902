// What a member knows about commits that are not getting through.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/time.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/report/workload.h"

namespace skep::protocol {

enum class BlockerKind : std::uint8_t {
  SchemaChange,  // DDL or table maintenance. No other write set commits until it has ended.
  WriteSet,      // One transaction that takes long to commit or to apply.
  Lock,          // A session holds a table lock or a global lock.
  Deadlock,      // Replication threads wait for each other's locks.
  RowLock,       // A session's transaction holds rows that other clients wait for.
};

constexpr EnumNames<5> enum_names(BlockerKind) {
  return {"schema_change", "write_set", "lock", "deadlock", "row_lock"};
}

/// The thread that other threads of the server are waiting for. Its strings are for display.
struct Blocker {
  BlockerKind kind{};
  RunningStatement thread{};  // Its ID is 0 if the holder of a lock is unknown.
  bool replicated = false;    // The thread applies what a client has sent to another member.
  std::string table{};        // "shop.orders". Empty if unknown, and for a global lock.
  std::string progress{};     // "44 % of stage 1 of 4", "3000 rows changed". Empty if unknown.

  /// Returns whether this is a known session, whose end would release the locks.
  bool is_lock_holder() const {
    return (kind == BlockerKind::Lock || kind == BlockerKind::RowLock) && thread.id != 0;
  }
  bool operator==(const Blocker&) const = default;
};

/// All durations are zero on a member that works normally.
struct StallReport {
  /// For how long the member has had something to commit, and has committed nothing.
  Duration commits_blocked{0};
  Duration lock_wait{0};        // The longest that a client has waited for a table lock.
  Duration disk_wait{0};        // For how long a small write to the data volume has been pending.
  bool requests_pause = false;  // This member's flow control request is in force.
  std::optional<Blocker> blocker{};
  bool operator==(const StallReport&) const = default;
};

}  // namespace skep::protocol
