// Reports a cluster that cannot commit, with the cause that its members have found
// (agent/health/stall_probes.h).

#pragma once

#include <optional>
#include <string>
#include <utility>

#include "coordinator/health/outcomes.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// A time in which the writer committed nothing, although it had something to commit.
struct Stall {
  Tick start{};
  Duration duration{0};
  std::string cause{};  // For people: "session 7 of app on sw2 holds a lock on shop.orders".
  Explanation explanation{};
  std::string kind{};  // Of the cause, such as "lock". Empty until it is known.
};

class StallChecker {
 public:
  /// Adds Reason::CommitsStalled once a stall has lasted about ten seconds.
  void evaluate(const Fleet& fleet, Tick now, Conditions& conditions);

  /// Returns each reported stall once, after it has ended.
  std::optional<Stall> take_ended() { return std::exchange(ended_, std::nullopt); }
  /// Returns the latest cause that was found for any wait, if that was within `max_age`.
  std::optional<Suspect> recent_suspect(Duration max_age, Tick now) const;

 private:
  std::optional<Suspect> suspect_;
  Tick suspected_at_{};
  std::optional<Stall> current_;
  std::optional<Stall> ended_;
};

/// Adds Reason::VolumeUnresponsive if the node's data volume hangs, and Reason::TableLocked or
/// Reason::LockWaitsHigh if its clients wait for locks while other commits get through.
void check_local_waits(const NodeState& node, Conditions& conditions);

}  // namespace skep::coordinator
