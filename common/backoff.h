// Exponential backoff with jitter.

#pragma once

#include <cstdint>

#include "common/limits.h"
#include "common/random.h"
#include "common/time.h"

namespace skep {

class Backoff {
 public:
  explicit Backoff(Duration initial = kInitialRetryDelay, Duration max = kMaxRetryDelay)
      : initial_(initial), max_(max) {}

  /// Counts a failure and returns the delay before the next attempt. The upper bound doubles from
  /// `initial` to `max`. The delay is a random value between half of the bound and the bound, so
  /// that nodes that failed together do not retry together.
  Duration next(Random& random);

  /// Returns to the initial delay. Call this after a success.
  void reset() { attempts_ = 0; }

  /// Returns the number of failures since the last reset().
  std::uint32_t attempts() const { return attempts_; }

 private:
  Duration initial_;
  Duration max_;
  std::uint32_t attempts_ = 0;
};

}  // namespace skep
