// Passes an agent's report that its MariaDB has exited to the other members, so that they need not
// wait for a timeout (agent/failover/README.md).

#pragma once

#include "coordinator/core/run_state.h"
#include "protocol/report/member_exited.h"

namespace skep::coordinator {

class ExitRelay {
 public:
  /// `run` must outlive this object.
  explicit ExitRelay(RunState& run) : run_(run) {}

  /// Relays `report` at once, and then logs an event. `sender` is the authenticated node. Relays at
  /// most one report for each view, and only if the agents of all other members can act on it.
  void on_report(const NodeState& sender, protocol::MemberExited report);

 private:
  RunState& run_;
  protocol::SavedView last_view_;
};

}  // namespace skep::coordinator
