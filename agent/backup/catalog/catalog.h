// The catalog: what a backup repository contains. Each record is one restic snapshot.
//
// A timeline is the history of one Galera state UUID. Each restore starts a new one.
//
// Any node can append any record. See "Forgeries and wrong clocks" in ../repository/README.md.

#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/ids.h"
#include "common/reason.h"
#include "common/time.h"
#include "common/units.h"
#include "protocol/mariadb/position.h"

namespace skep::backup {

/// The ID of a restic snapshot: 64 lower-case hex digits.
using SnapshotId = Id<struct SnapshotKind>;

/// What restic itself knows about a record. The repository fills it in.
struct Snapshot {
  SnapshotId id;
  Utc time{};           // When the upload started, by the clock of `node`.
  NodeId node;          // The node that uploaded it.
  Bytes size;           // The length of the content.
  Bytes stored;         // What the upload added to the repository, compressed and deduplicated.
  SnapshotId original;  // What `restic copy`, `tag` or `rewrite` has made it from, if anything.

  /// Returns the first eight digits of the ID, as restic shows them.
  std::string short_id() const { return id.value.substr(0, 8); }
  bool operator==(const Snapshot&) const = default;
};

/// The output of mariadb-backup. It is not a backup until a BackupRecord refers to it.
struct StreamRecord {
  Snapshot snapshot;
};

/// A complete run of mariadb-backup. Its position is known only when the stream ends, so the
/// stream and this record are separate snapshots.
struct BackupRecord {
  Snapshot snapshot;
  Snapshot stream;              // The mbstream archive.
  Utc time{};                   // The moment at which the data is consistent.
  protocol::Position position;  // Its UUID is the timeline.
  std::string gtid;             // Of the last transaction included. Empty without binlogs.
  std::string fingerprint;      // Of that transaction. Empty if it is not known.
  std::string imported_gtid;    // Of the last imported transaction included, if it follows `gtid`.
  std::string series;           // Such as "10.11".
  std::string image;
  Bytes data_size;           // The disk space that the prepared copy needs.
  std::uint64_t resync = 0;  // BackupSpec::last_resync when the backup began.
  Utc min_rank{};            // See next_rank().
  std::string id_suffix;     // Not stored. It is set while another backup has the same short ID.

  /// Returns the name that operators use: the short ID of the stream, which restic accepts too.
  std::string id() const { return stream.short_id() + id_suffix; }
  /// Returns whether `name` is that short ID, with or without this backup's suffix.
  bool is_named(std::string_view name) const;
  /// Orders backups, chains and gaps. It differs from `time` only after a clock was wrong.
  Utc rank() const { return std::max(time, min_rank); }
  bool operator==(const BackupRecord&) const = default;
};

/// A valid binlog file with consecutive, whole transactions of one timeline.
struct SegmentRecord {
  Snapshot snapshot;
  std::string timeline;
  Utc chain{};  // The rank of the backup from which archiving has continued without a gap.
  std::uint32_t domain = 0;
  std::uint32_t server_id = 0;  // Of the last transaction.
  std::uint64_t first = 0;      // GTID sequence numbers, inclusive. Not every one is used.
  std::uint64_t last = 0;
  Utc first_time{};  // The earliest event time.
  Utc last_time{};   // The latest event time in the chain so far: see advance_time().
  std::string previous_fingerprint;  // Of transaction `first` - 1.
  std::string last_fingerprint;
  std::string digest;  // The SHA-256 of its transactions' bytes. Skep 1.1 did not record it.

  /// Returns when its last transaction was committed, by the earlier of two clocks.
  Utc end_time() const { return std::min(last_time, snapshot.time); }
  bool operator==(const SegmentRecord&) const = default;
};

/// Says that the segments of a chain lack a transaction, so that none from there on can be used.
struct GapRecord {
  Snapshot snapshot;
  std::string timeline;
  Utc chain{};
  std::uint64_t sequence = 0;  // Of the missing transaction's GTID.
  std::string statement{};  // These two are as in binlog::Transaction. Skep 1.1 recorded neither.
  std::string table{};
  Utc min_rank{};  // See next_rank().

  Utc rank() const { return std::max(snapshot.time, min_rank); }
  bool hides(const SegmentRecord& segment) const;
  bool operator==(const GapRecord&) const = default;
};

/// Whether a backup restores to a working database: the outcome of a verification, or the failure
/// of any other restore. A job that could not run, for lack of space say, has none.
struct VerificationRecord {
  Snapshot snapshot;
  std::string backup;  // BackupRecord::id()
  bool passed = false;
  std::string message;      // What was checked, or what is wrong.
  Duration restore_time{};  // For the download and the preparation. Skep 1.0 did not record it.
  ReasonCode reason{};      // Of a failure. Skep 1.1 did not record it.
  Utc min_rank{};           // See next_rank().

  Utc rank() const { return std::max(snapshot.time, min_rank); }
  bool operator==(const VerificationRecord&) const = default;
};

/// How far a backup could be rolled forward. See evidence.h.
struct ReplayRecord {
  Snapshot snapshot;
  std::string backup;         // BackupRecord::id()
  bool passed = false;        // If not, the transaction after `reached` could not be applied.
  std::uint64_t reached = 0;  // All transactions up to this GTID sequence number were applied.
  Utc reached_time{};         // Of the last of them.
  std::string message;        // Why it failed.
  bool operator==(const ReplayRecord&) const = default;
};

/// How far the archive has been read back, and what could not be read. Each record replaces the one
/// before it. See evidence.h.
struct ReadingRecord {
  Snapshot snapshot;
  std::uint64_t number = 0;  // Increases with each record, so that no clock decides.
  Utc pass{};                // When reading last started at the beginning of the archive.
  Utc finished_pass{};       // The last `pass` that got to the end.
  Utc chain{};               // The pass has read up to this GTID sequence number of this chain.
  std::uint64_t sequence = 0;
  bool has_more = false;            // It stopped before the end of the archive.
  std::vector<SnapshotId> damaged;  // Segments, sorted.
  Utc damage_time{};                // When the last of them was found.
  std::string message;              // What was wrong with that one.
  bool operator==(const ReadingRecord&) const = default;
};

/// Names the only cluster that may write to the repository.
struct OwnerRecord {
  Snapshot snapshot;
  std::uint64_t number = 0;  // Increases with each takeover, so that no clock decides.
  std::string cluster_name;
  ClusterId cluster;
  std::string timeline;  // The cluster's state UUID at that time.
  bool operator==(const OwnerRecord&) const = default;
};

/// The coordinator's state, sealed to the recovery key.
struct StateRecord {
  Snapshot snapshot;
  ClusterId cluster;
  std::string key_id;  // Identifies the recovery key. It is a hash, and cannot seal or open.
  Utc time{};          // When the state was exported, by the coordinator's clock.
  bool operator==(const StateRecord&) const = default;
};

using Record = std::variant<StreamRecord, BackupRecord, SegmentRecord, VerificationRecord,
                            OwnerRecord, StateRecord, GapRecord, ReplayRecord, ReadingRecord>;

struct TaggedSnapshot {
  Snapshot snapshot;
  std::string_view tag;  // The kind of its record, such as "skep-binlog".
};

/// Snapshots that Skep did not write, or cannot understand, are not listed and never removed.
struct Catalog {
  std::vector<BackupRecord> backups;              // By rank, oldest first.
  std::vector<SegmentRecord> segments;            // By timeline, `first`, `last`. They may overlap.
  std::vector<VerificationRecord> verifications;  // By rank, oldest first.
  std::vector<OwnerRecord> owners;                // The current owner is the last.
  std::vector<StateRecord> states;                // Oldest first.
  std::vector<GapRecord> gaps;
  std::vector<ReplayRecord> replays;       // Oldest first.
  std::vector<ReadingRecord> readings;     // The current one is the last.
  std::vector<SegmentRecord> behind_gaps;  // The segments that one of the `gaps` hides.
  std::vector<Snapshot> incomplete;        // Streams without a record, and the reverse.
  std::vector<Snapshot> rewritten;  // Their originals are still there, and count in their place.
  std::vector<TaggedSnapshot> snapshots;  // Of all of the above, oldest first.
  /// Files that restic cannot decode. Any record may be among them.
  std::vector<SnapshotId> unreadable{};

  /// These return null if there is no such record.
  const BackupRecord* find_backup(std::string_view id) const;
  const VerificationRecord* last_verification(const BackupRecord& backup) const;
  const OwnerRecord* owner() const;

  /// Returns whether a backup that was taken after `backup` has an earlier time.
  bool is_misdated(const BackupRecord& backup) const;

  /// Return whether the last verification of `backup` passed, or failed. Without one, neither did.
  bool verified(const BackupRecord& backup) const;
  bool failed_verification(const BackupRecord& backup) const;
};

/// Returns a suffix that tells `backup` from all others with the same short ID.
std::string unique_id_suffix(const BackupRecord& backup);

/// Returns the `min_rank` for a record that is begun at `now`: just after all that `catalog`
/// contains, whatever the clocks showed. Source: Lamport's logical clocks.
Utc next_rank(const Catalog& catalog, Utc now);

}  // namespace skep::backup
