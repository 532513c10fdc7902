// The source of all randomness in a run. Adding or reordering draws changes the run that a seed
// produces, including those of seeds.txt.

#pragma once

#include <iterator>

#include "common/random.h"
#include "common/time.h"

namespace skep::sim {

class Rng : public Random {
 public:
  explicit Rng(std::uint64_t seed) : random_(seed) {}
  std::uint64_t next() override { return random_.next(); }

  /// Returns a uniformly distributed duration. Both bounds are inclusive.
  Duration between(Duration min, Duration max) {
    const auto width = static_cast<std::uint64_t>((max - min).count()) + 1;
    return min + Duration(static_cast<Duration::rep>(below(width)));
  }
  bool percent(std::uint64_t probability) { return below(100) < probability; }
  /// Returns a copy of a random element. `items` must not be empty.
  auto pick(const auto& items) {
    return *std::next(items.begin(), static_cast<std::ptrdiff_t>(below(items.size())));
  }

 private:
  SeededRandom random_;
};

}  // namespace skep::sim
