#include "agent/backup/plan/local_binlogs.h"

#include <algorithm>

namespace skep::backup {

std::size_t binlogs_to_purge(std::span<const Bytes> sizes, Bytes limit, Bytes available) {
  Bytes total;
  for (const Bytes size : sizes) total.count += size.count;
  std::size_t purged = 0;
  for (; purged + 1 < sizes.size(); ++purged) {
    const bool is_newest_closed = purged + 2 == sizes.size();
    if (total <= available && (total <= limit || is_newest_closed)) break;
    total.count -= sizes[purged].count;
    available.count += sizes[purged].count;
  }
  return purged;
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
