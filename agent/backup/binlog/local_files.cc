#include "agent/backup/binlog/local_files.h"

#include <algorithm>

#include "agent/datadir/space.h"

namespace skep::backup {
namespace {

/// What the logs can grow by until the next check.
constexpr Bytes kBinlogHeadroom = mib(256);

Bytes reserve_of(const LocalBinlogs& logs) {
  return agent::datadir::Space{.data = kBinlogHeadroom, .volume = logs.volume}.needed();
}

Bytes total_size_of(const LocalBinlogs& logs) {
  Bytes total;
  for (const Bytes size : logs.sizes) total.count += size.count;
  return total;
}

}  // namespace

std::size_t binlogs_to_purge(const LocalBinlogs& logs) {
  const Bytes reserve = reserve_of(logs);
  Bytes available = logs.available;
  Bytes total = total_size_of(logs);
  std::size_t purged = 0;
  for (; purged + 1 < logs.sizes.size(); ++purged) {
    const bool is_newest_closed = purged + 2 == logs.sizes.size();
    const bool is_held = std::ranges::count(logs.held, purged) > 0 && available >= reserve;
    const bool may_exceed_limit = is_newest_closed || is_held;
    const bool leaves_enough_space = total <= available;
    if (leaves_enough_space && (total <= logs.limit || may_exceed_limit)) break;
    total.count -= logs.sizes[purged].count;
    available.count += logs.sizes[purged].count;
  }
  return purged;
}

bool is_short_of_space(const LocalBinlogs& logs) {
  return logs.available < std::max(reserve_of(logs), total_size_of(logs));
}

std::uint64_t aligned_sequence(std::vector<std::uint64_t> known, std::uint64_t seqno) {
  constexpr std::uint64_t kOutlierDistance = std::uint64_t{1} << 52U;
  std::ranges::sort(known);
  std::uint64_t highest_known = 0;
  for (const std::uint64_t number : known) {
    if (number - highest_known < kOutlierDistance) highest_known = number;
  }
  // One full step is left for the transactions that commit before the alignment does.
  constexpr std::uint64_t kStep = 100'000;
  return ((highest_known + seqno) / kStep + 2) * kStep;
}

}  // namespace skep::backup
