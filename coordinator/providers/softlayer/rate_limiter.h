// Budget: how many calls a second we allow ourselves, so that the service's own limit is never met.
// Pure.

#pragma once

#include <cstdint>

#include "common/time.h"
#include "coordinator/providers/softlayer/limits.h"

namespace skep::coordinator::softlayer {

class RateLimiter {
 public:
  /// Takes one call out of the budget; how long to wait before it is made.
  Duration reserve(Tick now);

  /// The service says that it was too much: nothing for a while.
  void on_rate_limited(Tick now);

 private:
  static constexpr Duration kCallInterval{1'000 / kCallsPerSecond};
  Tick next_;  // when a call is due that follows all taken so far without a pause
};

}  // namespace skep::coordinator::softlayer
