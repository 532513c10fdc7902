// A disk grant lets an agent erase a disk that is not empty. It must therefore end as soon as it
// has served its purpose. A grant that stayed open could later erase data that the operator never
// saw, because a device path can name another disk on another machine.

#include "coordinator/policy/bringup/plan_disk.h"

namespace skep::coordinator {

std::vector<Entry> disk_grant_entries(const ClusterState& state, const NodeId& node,
                                      const DiskGrantIntent& grant, Utc now) {
  std::vector<Entry> entries;
  if (const Intent* previous = state.open(IntentKind::DiskGrant, node)) {
    entries.emplace_back(End::failed(*previous, "superseded by a new grant"));
  }
  entries.emplace_back(Begin{{.node = node, .params = grant, .at = now}});
  return entries;
}

std::optional<std::string> granted_disk(const ClusterState& state, const NodeId& node) {
  const Intent* grant = state.open(IntentKind::DiskGrant, node);
  return grant == nullptr ? std::nullopt : std::optional(grant->as<DiskGrantIntent>().disk);
}

std::optional<Decision> end_disk_grant(const PolicyInput& input) {
  for (const NodeState& node : input.fleet.nodes) {
    const Intent* grant = input.state.open(IntentKind::DiskGrant, node.name);
    if (grant == nullptr) continue;
    // The grant must not carry over to a replacement machine. Without an agent, the node is either
    // not installed yet or has lost its machine. Only in the first case does the grant name one.
    if (!input.state.has(fact::kAgentKey.of(node.name))) {
      const std::string& id = grant->as<DiskGrantIntent>().machine_id;
      const bool same_machine =
          node.provisioning.machine_exists != false && (!node.machine || node.machine->id == id);
      if (!id.empty() && same_machine) continue;
      return Decision{.entries = {End::failed(*grant, "the machine no longer exists")},
                      .node = node.name,
                      .event = EventKind::DiskNotClaimed,
                      .message = "the machine no longer exists"};
    }
    if (!node.is_ready(protocol::reconciler::kPartition)) continue;
    const std::string claimed = node.partition_findings().serial;
    const bool taken = claimed == grant->as<DiskGrantIntent>().disk;
    const std::string message = "the node claimed disk " + claimed;
    return Decision{.entries = {taken ? End::done(*grant, message) : End::failed(*grant, message)},
                    .node = node.name,
                    .event = taken ? EventKind::DiskClaimed : EventKind::DiskNotClaimed,
                    .message = message};
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
