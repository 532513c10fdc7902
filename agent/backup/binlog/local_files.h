// Decisions about the binary logs on a member's own disk.

#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "common/units.h"

namespace skep::backup {

struct LocalBinlogs {
  std::vector<Bytes> sizes{};  // Oldest first. The last one is open.
  Bytes limit{};               // backup.binlog.max_local_size
  Bytes volume{};
  Bytes available{};
  /// The indexes of the logs that have the last transaction of the archive, or of a replica.
  /// Without its log, none of these readers can continue from this member.
  std::vector<std::size_t> held{};
};

/// Returns how many of the oldest logs to delete. The open log stays.
///
/// The logs may use `limit`, but no more than they leave available on the volume. Those that a
/// reader lacks may exceed `limit` for as long as the volume's reserve stays free. So may the
/// newest closed log, so that one very large transaction can still be archived.
///
/// Each reader is judged as if all logs before its own were gone. A replica that is far behind
/// therefore loses its logs without costing the archive any.
std::size_t binlogs_to_purge(const LocalBinlogs& logs);

/// Returns whether the logs use more space than any reader may hold.
bool is_short_of_space(const LocalBinlogs& logs);

/// Returns a round GTID sequence number above all that are `known`, which include the previous
/// result. Since then, no member can have used more numbers than Galera's `seqno`.
///
/// Numbers that are very far above the others were chosen by a client, and are ignored. The result
/// is then so far below them that the cluster will not use them again.
std::uint64_t aligned_sequence(std::vector<std::uint64_t> known, std::uint64_t seqno);

}  // namespace skep::backup
