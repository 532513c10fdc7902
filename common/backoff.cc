#include "common/backoff.h"

#include <algorithm>

namespace skep {

Duration Backoff::next(Random& random) {
  constexpr std::uint32_t kMaxDoublings = 20;  // Reaches any maximum without overflowing.
  const Duration ceiling =
      std::min(max_, initial_ * (std::int64_t{1} << std::min(attempts_, kMaxDoublings)));
  ++attempts_;
  const auto half = static_cast<std::uint64_t>(ceiling.count()) / 2;
  return Duration(static_cast<std::int64_t>(half + random.below(half + 1)));
}

}  // namespace skep
