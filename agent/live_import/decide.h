// Decides what one member does about a live import. Pure. README.md explains why it is safe.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/mariadb/binlog_settings.h"
#include "protocol/mariadb/file_position.h"
#include "protocol/mariadb/gtid_position.h"
#include "protocol/spec/live_import.h"

namespace skep::agent::live_import {

using protocol::FilePosition;
using protocol::GtidPosition;

/// The member's replication connection to the source.
struct Replica {
  bool configured = false;
  bool receiving = false;  // This includes trying to reconnect.
  bool applying = false;
  unsigned receive_errno = 0;
  unsigned apply_errno = 0;  // Lasts until the next start of the replica or of the server.
  std::string receive_error{};
  std::string apply_error{};
  /// The statement that has failed was logged with a table that the source did not have either.
  bool is_failure_harmless = false;
  std::optional<Duration> lag{};   // Unset unless it is connected.
  std::uint64_t skip_counter = 0;  // Set by the operator.
  std::string address{};           // Of the source, as "10.0.8.11:3306".
  bool has_applied_all = false;    // Of what it has received.
  /// It receives, and has no error, but does not apply or is about to stop. A comparison with the
  /// source does that for a moment (protocol/mariadb/replica_hold.h).
  bool is_held = false;
  bool follows_by_file = false;  // The source is MySQL.
  /// The end of the last transaction that it has applied. Unset if the server has restarted since,
  /// because the file with that position is not written together with the rows.
  std::optional<FilePosition> applied{};

  bool is_running() const { return receiving || applying; }
  bool is_connected() const { return receiving && receive_errno == 0; }
  /// The source no longer has the next transaction, so asking again does not help.
  bool source_lacks_position() const { return receive_errno == 1236; }
};

/// Where the member that the row names is, as seen from this one.
enum class Holder : std::uint8_t { Self, InView, Absent };

/// The row of skep.import_follower.
struct Row {
  std::uint64_t id = 0;
  std::uint64_t version = 0;     // Rises with every write except a checkpoint.
  std::uint64_t started_id = 0;  // The `id` with which a replica was last started.
  Holder holder = Holder::Absent;
  NodeId node{};
  GtidPosition checkpoint{};
  bool exact = false;   // No replica has run since `checkpoint` was written.
  std::string error{};  // Why a transaction could not be applied.
  /// Takes the place of `checkpoint` if the source is MySQL, and changes only while no replica
  /// runs.
  std::optional<FilePosition> file_position{};
};

struct Observation {
  Replica replica{};
  bool in_primary = false;
  std::int64_t seqno = 0;     // Galera's, of the member's last commit.
  bool row_is_known = false;  // The remaining fields could be read.
  std::optional<Row> row{};
  /// The import's last GTIDs in the member's binary log. An SST empties it.
  GtidPosition logged{};
  /// The highest GTIDs in mysql.gtid_slave_pos. Only the follower's are exact.
  GtidPosition recorded{};
  /// False if that table discards its rows, as on a site that follows another (README.md says why).
  /// `recorded` then comes from the server's memory, and a restart or an SST empties it.
  bool is_recorded_on_disk = true;
};

/// How the member follows a paired site (agent/site/README.md). MariaDB must not retry by itself,
/// because each connection needs a member whose history has just been checked.
struct SiteTerms {
  protocol::SiteNumber own = 0;  // Only the domains of other sites count for a position.
  protocol::SiteNumber source = 0;
  bool may_connect = false;  // ImportSpec::host is such a member.
  /// That member's last GTIDs in the domains that are not followed. It would refuse a replica that
  /// lacks them.
  GtidPosition skipped{};
  Duration delay{0};
  std::string until{};      // If set, the replica stops after this GTID.
  bool finishing = false;   // It applies what it has received, and then stops for a promotion.
  bool is_awaited = false;  // A switch waits for it.
};

/// What the member's agent knows apart from the observation.
struct Standing {
  bool leaving = false;   // Planned work is about to stop the member.
  bool paused = false;    // It may keep following, but starts nothing.
  bool may_claim = true;  // False while another member is preferred.
  std::optional<SiteTerms> site{};
  bool has_reached_until = false;
  bool is_held_too_long = false;
  bool has_recorded_many = false;     // The server should forget them. README.md says why.
  bool is_file_position_old = false;  // The replica should stop for a moment to store a new one.
};

enum class Action : std::uint8_t {
  None,
  StopReceiving,
  EndHold,
  SkipFailed,  // Continue after a statement whose failure is harmless.
  Stop,        // Stop the replica.
  Remove,      // Stop it, and delete its password and relay logs.
  /// Make mysql.gtid_slave_pos discard its rows, on this member only.
  RecordInMemory,
  ForgetRecorded,  // Free that memory. A start does so too.
  // These write the row, and do nothing if it has changed since it was observed.
  Claim,       // Become the holder.
  Start,       // Start the replica after `position`.
  Checkpoint,  // Store `position`.
  Fail,        // Store `position` and the replica's error, which keeps all members from starting.
  Finish,      // Store `position` as exact.
  Resign,
};

struct Change {
  Action action = Action::None;
  GtidPosition position{};
  std::optional<FilePosition> file_position{};  // Takes its place if the source is MySQL.
};

/// Returns the last transactions of the source that the member's data contains, or nullopt if the
/// member cannot tell. It is final only while no replica runs. `seen.row` must be set.
std::optional<GtidPosition> resume_position(const Observation& seen);

Change decide(const protocol::ImportSpec& spec, const Standing& standing, const Observation& seen);

protocol::ImportStatus describe(const protocol::ImportSpec& spec, const Observation& seen);

}  // namespace skep::agent::live_import
