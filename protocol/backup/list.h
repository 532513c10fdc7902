// What `skep-backup list` prints, and what a prune job reports.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/reason.h"
#include "common/time.h"
#include "common/units.h"
#include "protocol/encoding/is.h"

namespace skep::protocol {

struct ListedVerification {
  Utc time{};
  bool passed = false;
  std::string message;
  bool operator==(const ListedVerification&) const = default;
};

/// How far a backup has been rolled forward, by a trial or by a real restore.
struct ListedReplay {
  Utc time{};
  bool passed = false;  // If not, the transaction after `to_gtid` could not be applied.
  Utc to{};
  std::string to_gtid;
  std::string message;  // Why it failed.
  bool operator==(const ListedReplay&) const = default;
};

struct ListedBackup {
  std::string id;  // Eight hex digits, and a suffix if another backup has the same ones.
  Utc time{};      // The moment at which the data is consistent.
  NodeId node;
  std::string timeline;  // The state UUID.
  std::string gtid;      // Empty without binlogs.
  std::string series;
  Bytes size;    // Of the stream.
  Bytes stored;  // What it added to the repository, compressed and deduplicated.
  std::optional<ListedVerification> verification;  // The last one, or a replay that failed.
  std::optional<ListedReplay> replay{};
  std::uint64_t resync = 0;  // BackupSpec::last_resync when the backup was made.
  bool operator==(const ListedBackup&) const = default;
};

/// Every point of a range can be restored. Between two ranges of a timeline there is a gap.
struct ListedRange {
  std::string timeline;
  Utc from{};
  Utc to{};
  std::string from_gtid;
  std::string to_gtid;
  bool is_cut_short = false;  // The archive of the timeline goes on, but cannot be reached.
  bool operator==(const ListedRange&) const = default;
};

/// A backup or a part of the archive that has failed, in a trial or in a real restore.
struct ListedFailure {
  /// BackupDamaged, RepositoryCorrupted (within the backup), ReplayFailed or BinlogArchiveDamaged.
  ReasonCode reason{};
  Utc time{};                   // When it was found.
  std::string backup;           // Empty if it concerns the archive.
  std::string message;          // What went wrong.
  bool has_new_backup = false;  // There is a later backup that it cannot affect.

  /// Returns whether files of the repository are at fault, rather than what Skep put into them.
  bool is_repository_damage() const;
  bool operator==(const ListedFailure&) const = default;
};

struct BackupList {
  std::string owner_name;  // The cluster that may write. Empty if there is none yet.
  ClusterId owner;
  std::vector<ListedBackup> backups;  // Oldest first.
  std::vector<ListedRange> ranges;    // Oldest first.
  Bytes binlog_size;                  // Of all archived binlogs, uncompressed.
  std::optional<Utc> state_time;      // When the coordinator's state was last saved.
  /// Those since which no unaffected backup has passed verification. Oldest first.
  std::vector<ListedFailure> failures{};
  std::optional<Utc> read_time{};  // All binlogs from before this time have since been read back.
  bool operator==(const BackupList&) const = default;
};

struct PrunedBackup {
  std::string id;
  Utc time{};
  std::vector<std::string> kept_as;  // Such as "daily" or "last verified". Empty if it is removed.
  bool operator==(const PrunedBackup&) const = default;
};

/// Snapshots of one kind that are removed for the same cause.
struct PrunedSnapshots {
  std::string kind;              // Their tag, such as "skep-binlog".
  std::string cause;             // Such as "expired" or "incomplete".
  Utc from{};                    // The first upload.
  Utc to{};                      // The last one.
  std::vector<std::string> ids;  // Eight hex digits each, oldest first.
  bool operator==(const PrunedSnapshots&) const = default;
};

struct PruneReport {
  bool dry_run = false;
  std::vector<PrunedBackup> backups;       // All of them, oldest first.
  std::uint64_t segments = 0;              // The number of binlog segments removed.
  std::vector<PrunedSnapshots> snapshots;  // Everything that is removed, including the above.
  std::uint64_t accepted = 0;  // The number of snapshots that the operator has accepted.
  bool operator==(const PruneReport&) const = default;
};

template <Is<ListedVerification> M, typename F>
void fields(M& m, F&& f) {
  f("time", m.time);
  f("passed", m.passed);
  f("message", m.message);
}

template <Is<ListedReplay> M, typename F>
void fields(M& m, F&& f) {
  f("time", m.time);
  f("passed", m.passed);
  f("to", m.to);
  f("to_gtid", m.to_gtid);
  f("message", m.message);
}

template <Is<ListedBackup> M, typename F>
void fields(M& m, F&& f) {
  f("id", m.id);
  f("time", m.time);
  f("node", m.node);
  f("timeline", m.timeline);
  f("gtid", m.gtid);
  f("series", m.series);
  f("size", m.size);
  f("stored", m.stored);
  f("verification", m.verification);
  f("replay", m.replay);
  f("resync", m.resync);
}

template <Is<ListedRange> M, typename F>
void fields(M& m, F&& f) {
  f("timeline", m.timeline);
  f("from", m.from);
  f("to", m.to);
  f("from_gtid", m.from_gtid);
  f("to_gtid", m.to_gtid);
  f("is_cut_short", m.is_cut_short);
}

template <Is<ListedFailure> M, typename F>
void fields(M& m, F&& f) {
  f("reason", m.reason);
  f("time", m.time);
  f("backup", m.backup);
  f("message", m.message);
  f("has_new_backup", m.has_new_backup);
}

template <Is<BackupList> M, typename F>
void fields(M& m, F&& f) {
  f("owner_name", m.owner_name);
  f("owner", m.owner);
  f("backups", m.backups);
  f("ranges", m.ranges);
  f("binlog_size", m.binlog_size);
  f("state_time", m.state_time);
  f("failures", m.failures);
  f("read_time", m.read_time);
}

template <Is<PrunedBackup> M, typename F>
void fields(M& m, F&& f) {
  f("id", m.id);
  f("time", m.time);
  f("kept_as", m.kept_as);
}

template <Is<PrunedSnapshots> M, typename F>
void fields(M& m, F&& f) {
  f("kind", m.kind);
  f("cause", m.cause);
  f("from", m.from);
  f("to", m.to);
  f("ids", m.ids);
}

template <Is<PruneReport> M, typename F>
void fields(M& m, F&& f) {
  f("dry_run", m.dry_run);
  f("backups", m.backups);
  f("segments", m.segments);
  f("snapshots", m.snapshots);
  f("accepted", m.accepted);
}

}  // namespace skep::protocol
