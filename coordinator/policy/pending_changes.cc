#include "coordinator/policy/pending_changes.h"

#include <map>
#include <string>
#include <utility>

#include "coordinator/policy/pause.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/view_builder.h"

namespace skep::coordinator {

std::vector<PlanLine> pending_changes(const PolicyInput& input) {
  const ClusterState& state = input.state;
  std::map<PlanAction, std::vector<NodeId>> nodes;
  for (const NodeState& node : input.fleet.nodes) {
    if (is_paused(state, node.name)) {
      nodes[PlanAction::Skip].push_back(node.name);
      continue;
    }
    const bool exists = node.machine.has_value() || state.has(fact::kPrivateAddress.of(node.name));
    if (!exists) nodes[PlanAction::Create].push_back(node.name);
    if (exists && node.phase == Phase::Absent) nodes[PlanAction::Start].push_back(node.name);
    if (!state.has(fact::kAgentKey.of(node.name))) nodes[PlanAction::Install].push_back(node.name);
    const bool serving = displayed_stage(input, node) == protocol::Stage::Serving;
    nodes[serving ? PlanAction::Keep : PlanAction::Prepare].push_back(node.name);
  }

  std::vector<PlanLine> lines;
  const auto add = [&](PlanAction action, std::string detail) {
    if (nodes[action].empty()) return;
    lines.push_back({action, join_names(nodes[action]), std::move(detail)});
  };
  add(PlanAction::Create, "create the machine");
  add(PlanAction::Start, "power on");
  add(PlanAction::Install, "install the agent");
  add(PlanAction::Prepare, "set up the disk, Docker, Consul, swarm and MariaDB as needed");
  if (nodes[PlanAction::Prepare].size() == input.fleet.nodes.size()) {
    lines.push_back({PlanAction::Bootstrap, input.config.cluster,
                     state.has(fact::kStateUuid) ? "bootstrap from the node with the highest seqno"
                                                 : "bootstrap a new, empty cluster"});
  }
  add(PlanAction::Keep, "");
  add(PlanAction::Skip, "paused; skipped until `skep resume`");
  for (const NodeState& node : input.fleet.nodes) {
    const ReconcilerStatus* requester = permit_requester(node);
    if (requester == nullptr) continue;
    lines.push_back({.action = PlanAction::Restart,
                     .target = node.name.value,
                     .detail = requester->report.message,
                     .disruptive = true});
  }
  return lines;
}

}  // namespace skep::coordinator
