#include "agent/backup/retention/prune_steps.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr Duration kShortPruneStep{20'000};
/// A lock that is shorter than the interval between uploads holds up at most one.
constexpr Duration kHarmlessLockTime{5'000};
/// An upload that has failed on the lock is repeated within this time.
constexpr Duration kLongestUploadRetry{30'000};

/// Reads "to repack:  1234 blobs / 1020.500 MiB", and ignores the fraction.
Bytes repacked_size(std::string_view report) {
  const auto fields = split_fields(text_between(report, "to repack:", "\n"));
  if (fields.size() != 5) return {};
  const auto whole = parse_integer<std::uint64_t>(split(fields[3], '.').front()).value_or(0);
  if (fields[4] == "TiB") return gib(whole * 1024);
  return fields[4] == "GiB" ? gib(whole) : fields[4] == "MiB" ? mib(whole) : Bytes{};
}

}  // namespace

std::optional<Bytes> next_repack_size(Bytes limit, std::string_view report, Duration duration) {
  // The uploads keep adding small files, so there is always a little to repack.
  if (repacked_size(report).count <= limit.count / 4) return std::nullopt;
  return duration < kShortPruneStep ? Bytes{2 * limit.count} : limit;
}

Duration pause_after_exclusive(Duration duration) {
  if (duration < kHarmlessLockTime) return {};
  return duration + std::min(duration, kLongestUploadRetry);
}

}  // namespace skep::backup
