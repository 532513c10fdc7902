// Paces API calls to stay below SoftLayer's rate limit. Pure.

#pragma once

#include <cstdint>

#include "common/time.h"
#include "coordinator/providers/softlayer/limits.h"

namespace skep::coordinator::softlayer {

class RateLimiter {
 public:
  /// Reserves a slot for one call and returns how long to wait before making it.
  Duration reserve(Tick now);

  /// Delays further calls after SoftLayer has reported that its limit was exceeded.
  void on_rate_limited(Tick now);

 private:
  static constexpr Duration kCallInterval{1'000 / kCallsPerSecond};
  Tick next_;  // The time of the next free slot.
};

}  // namespace skep::coordinator::softlayer
