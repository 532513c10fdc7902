#include "coordinator/core/exit_relay.h"

#include <utility>
#include <vector>

#include "coordinator/policy/maintenance/pause.h"

namespace skep::coordinator {

void ExitRelay::on_report(const NodeState& sender, protocol::MemberExited report) {
  if (!run_.may_write() || !run_.config().galera.fast_failover) return;
  if (sender.phase != Phase::Online || !report.leaves_majority()) return;
  if (std::exchange(last_view_, report.view) == report.view) return;

  std::vector<NodeId> survivors;
  for (const NodeState& node : run_.fleet().nodes) {
    if (node.arbitrator) return;
    if (node.name == sender.name || node.phase != Phase::Online || !node.health) continue;
    const protocol::GaleraSample& member = node.health->galera;
    // A member of another size has dropped the process already.
    const bool in_view = member.cluster_status == "Primary" && member.size == report.view.members;
    if (in_view && !is_paused(run_.state(), node.name)) survivors.push_back(node.name);
  }
  // A member with short timeouts could suspect one that still sends keepalives at the usual rate.
  if (survivors.size() + 1 != report.view.members) return;

  report.node = sender.name;
  for (const NodeId& survivor : survivors) run_.emit(Send{survivor, report});
  run_.log_event(sender.name, "", EventKind::FastFailover,
                 "MariaDB exited; asked the other members to drop it quickly");
}

}  // namespace skep::coordinator
