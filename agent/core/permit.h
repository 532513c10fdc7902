// Tracks the coordinator's permit, which allows this node to start disruptive changes.

#pragma once

#include <cstdint>
#include <optional>

#include "common/time.h"
#include "protocol/messages.h"

namespace skep::agent {

class PermitTracker {
 public:
  /// Applies the permit of an Assign. The same number extends the current permit, and nullopt
  /// revokes it. A delayed or repeated message cannot restore a revoked number or a lower one.
  void update(const std::optional<protocol::Permit>& permit, Tick now);

  /// Returns the time before which a disruptive change may start. The clock counts suspended time.
  Tick expiry() const { return expiry_; }

 private:
  std::uint64_t revoked_ = 0;  // All numbers up to this one are invalid.
  std::uint64_t number_ = 0;   // The current or most recent permit.
  Tick expiry_{};
};

}  // namespace skep::agent
