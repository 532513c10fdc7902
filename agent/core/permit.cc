#include "agent/core/permit.h"

#include <algorithm>

namespace skep::agent {

void PermitTracker::update(const std::optional<protocol::Permit>& permit, Tick now) {
  if (!permit) {
    revoked_ = std::max(revoked_, number_);
    expiry_ = Tick{};
    return;
  }
  if (permit->number <= revoked_ || permit->number < number_) return;
  number_ = permit->number;
  expiry_ = now + permit->lifetime;
}

}  // namespace skep::agent
