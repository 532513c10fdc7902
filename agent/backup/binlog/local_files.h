// Decisions about the binary logs on a member's own disk.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "common/units.h"

namespace skep::backup {

struct LocalBinlogs {
  std::vector<Bytes> sizes{};  // Oldest first. The last one is open.
  Bytes limit{};               // backup.binlog.max_local_size
  Bytes volume{};
  Bytes available{};
  /// The index of the log that has the last archived transaction. Without that log, this member
  /// cannot continue the archive.
  std::optional<std::size_t> archive_ends_in{};
};

/// Returns how many of the oldest logs to delete. The open log stays.
///
/// The logs may use `limit`, but no more than they leave available on the volume. Those that the
/// archive lacks may exceed `limit` for as long as the volume's reserve stays free. So may the
/// newest closed log, so that one very large transaction can still be archived.
std::size_t binlogs_to_purge(const LocalBinlogs& logs);

/// Returns a round GTID sequence number above all that are `known`, which include the previous
/// result. Since then, no member can have used more numbers than Galera's `seqno`.
///
/// Numbers that are very far above the others were chosen by a client, and are ignored. The result
/// is then so far below them that the cluster will not use them again.
std::uint64_t aligned_sequence(std::vector<std::uint64_t> known, std::uint64_t seqno);

}  // namespace skep::backup
