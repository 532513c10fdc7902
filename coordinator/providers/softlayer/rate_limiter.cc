#include "coordinator/providers/softlayer/rate_limiter.h"

#include <algorithm>

namespace skep::coordinator::softlayer {

Duration RateLimiter::reserve(Tick now) {
  // Idle time accumulates credit for at most kMaxBurst calls.
  next_ = std::max(next_, now - kCallInterval * (kMaxBurst - 1));
  const Duration wait = std::max(next_ - now, Duration{0});
  next_ += kCallInterval;
  return wait;
}

void RateLimiter::on_rate_limited(Tick now) {
  next_ = std::max(next_, now + kFirstRetryDelay);
}

}  // namespace skep::coordinator::softlayer
