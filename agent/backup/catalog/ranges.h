// Derives from the catalog which segments follow a backup, and which points can be restored.
//
// A chain is the set of segments that were archived without a gap, starting at some backup. GTID
// sequence numbers are comparable only within a chain. Its segments may overlap.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/backup/catalog/catalog.h"
#include "protocol/backup/list.h"

namespace skep::backup {

/// An event time that is further ahead than this was chosen by a client, with SET TIMESTAMP.
inline constexpr Duration kMaxClockDifference = std::chrono::minutes(5);

/// Returns the archive's time after a transaction with `event_time`, which was committed by
/// `limit`. That time never goes back, and ignores event times from the future.
Utc advance_time(Utc previous, Utc event_time, Utc limit);

/// Returns the sequence number of `gtid`, or 0 if it is not a GTID.
std::uint64_t sequence_of(std::string_view gtid);

/// Returns the domain of `gtid`, or 0 if it is not a GTID. All GTIDs of a timeline have the same
/// one, but a cluster gets another when it is seeded as a replica.
std::uint32_t domain_of(std::string_view gtid);

/// Returns the sequence number of `domain` in a list of GTIDs, which commas separate.
std::optional<std::uint64_t> sequence_in(std::string_view gtids, std::uint32_t domain);

/// Returns the GTID that `sequence` stands for in `segment`.
std::string gtid_in(const SegmentRecord& segment, std::uint64_t sequence);

/// Returns the GTID that `sequence` stands for in the binlogs after `backup`.
std::string gtid_after(const BackupRecord& backup, std::uint64_t sequence);

/// Returns whether `backup` was made after the transaction that `gap` lacks.
bool closes_gap(const BackupRecord& backup, const GapRecord& gap);

struct Chain {
  std::string_view timeline;  // Refers to a record.
  Utc start{};
  auto operator<=>(const Chain&) const = default;
};

inline Chain chain_of(const SegmentRecord& segment) {
  return {segment.timeline, segment.chain};
}

/// Returns the newest chain that starts at or before `backup`.
Chain chain_of(const Catalog& catalog, const BackupRecord& backup);

enum class Segments : std::uint8_t { All, Undamaged };

/// Returns the fewest segments that lead from `backup` to the next gap or the end of the archive,
/// in order. The pointers refer to `catalog`. Whether the first segment really contains the
/// backup's last transaction shows only when it is read.
std::vector<const SegmentRecord*> segments_after(const Catalog& catalog, const BackupRecord& backup,
                                                 Segments which = Segments::All);

/// Returns a time that no transaction in `backup` is newer than. That is the backup's own, unless
/// the archive shows that its node's clock was behind.
Utc data_time(const Catalog& catalog, const BackupRecord& backup);

/// Returns the points for which the archive has the binlogs after `backup`. Times are whole
/// seconds.
protocol::ListedRange range_of(const Catalog& catalog, const BackupRecord& backup,
                               Segments which = Segments::All);

/// Returns the part of that range which nothing has contradicted. It ends before a segment that
/// could not be read, and before a transaction that could not be applied to this or another backup.
protocol::ListedRange restorable_range(const Catalog& catalog, const BackupRecord& backup);

/// Joins those ranges for all backups that have binlogs and did not fail verification. Oldest
/// first.
std::vector<protocol::ListedRange> restorable_ranges(const Catalog& catalog);

/// Returns the last segment of the newest chain of `timeline`, or null if there is none.
const SegmentRecord* archive_end(const Catalog& catalog, std::string_view timeline);

/// Returns the segments that no other segment contains, in order. Only those that were uploaded by
/// `uploaded_by` count as containing others.
std::vector<const SegmentRecord*> essential_segments(const Catalog& catalog,
                                                     Utc uploaded_by = Utc::max());

}  // namespace skep::backup
