// The point that a restore aims at, and what `skep-backup resolve` prints about it.

#pragma once

#include <optional>
#include <string>

#include "common/ids.h"
#include "common/time.h"
#include "common/units.h"
#include "protocol/encoding/is.h"

namespace skep::protocol {

/// With no field set, the latest restorable point. With `backup` alone, exactly that backup.
/// At most one of `to_time` and `to_gtid` may be set.
struct RestoreTarget {
  std::string backup{};          // The ID of the backup to start from.
  std::optional<Utc> to_time{};  // Stops before the first transaction in or after this second.
  std::string to_gtid{};         // Stops after this transaction.
  bool operator==(const RestoreTarget&) const = default;
};

struct ResolvedTarget {
  RestoreTarget target;  // Names the backup, and means the same point when the archive has grown.
  std::string gtid;      // Of the last transaction restored. Empty without binlogs.
  Utc time{};            // Of that transaction, or of the backup if there is nothing to replay.
  Utc backup_time{};
  std::string timeline;  // The state UUID.
  std::string series;
  Bytes data_size;         // The disk space that the backup needs.
  Bytes binlog_size;       // At most this much is replayed.
  std::string owner_name;  // The cluster that owns the repository.
  ClusterId owner;
  /// For downloading and preparing the backup, at the rate of the last verification, if any.
  std::optional<Duration> restore_time{};
  /// The point is not listed as restorable, because an earlier attempt failed on the way to it.
  bool has_failed_before = false;
  /// The archive has later transactions, to which this backup cannot be rolled forward.
  bool is_cut_short = false;
  bool operator==(const ResolvedTarget&) const = default;
};

template <Is<RestoreTarget> M, typename F>
void fields(M& m, F&& f) {
  f("backup", m.backup);
  f("to_time", m.to_time);
  f("to_gtid", m.to_gtid);
}

template <Is<ResolvedTarget> M, typename F>
void fields(M& m, F&& f) {
  f("target", m.target);
  f("gtid", m.gtid);
  f("time", m.time);
  f("backup_time", m.backup_time);
  f("timeline", m.timeline);
  f("series", m.series);
  f("data_size", m.data_size);
  f("binlog_size", m.binlog_size);
  f("owner_name", m.owner_name);
  f("owner", m.owner);
  f("restore_time_ms", m.restore_time);
  f("has_failed_before", m.has_failed_before);
  f("is_cut_short", m.is_cut_short);
}

}  // namespace skep::protocol
