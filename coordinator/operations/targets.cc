#include "coordinator/operations/targets.h"

#include <algorithm>
#include <span>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/reasons/health.h"
#include "common/reasons/policy.h"
#include "common/strings.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"

namespace skep::coordinator::operations {
namespace {

void put_writer_last(const PolicyInput& input, std::span<NodeId> nodes) {
  const auto writer = current_writer(input.fleet, input.now.tick);
  std::ranges::stable_partition(nodes, [&](const NodeId& name) { return name != writer; });
}

}  // namespace

Result<void> require_running_cluster(const PolicyInput& input) {
  if (is_gate_open(input.state, fact::kBootstrapGate) && !input.state.has(fact::kDown)) return {};
  return refusal(Reason::ClusterStopped, "the cluster is not running. Nothing was changed",
                 {.fix = {"skep up"}});
}

Error unknown_node_error(const NodeId& node) {
  return refusal(Reason::UnknownNode, node.value + " is not part of the cluster",
                 {.fix = {"skep status"}});
}

bool is_system_table(const protocol::TableName& table) {
  return contains({"mysql", "sys", "skep", "skep_verify"}, table.database);
}

Result<std::vector<NodeId>> rolling_order(const PolicyInput& input,
                                          const std::vector<NodeId>& nodes) {
  for (const NodeId& name : nodes) {
    if (input.fleet.find(name) == nullptr) return unknown_node_error(name);
  }
  std::vector<NodeId> order;
  std::vector<NodeId> serving;
  for (const NodeState& node : input.fleet.nodes) {
    if (!nodes.empty() && std::ranges::count(nodes, node.name) == 0) continue;
    if (is_paused(input.state, node.name)) {
      return refusal(Reason::NodePaused, node.name.value + " is paused. Nothing was changed",
                     {.fix = {"skep resume " + node.name.value}});
    }
    (is_known_serving(input, node) ? serving : order).push_back(node.name);
  }
  put_writer_last(input, serving);
  order.insert(order.end(), serving.begin(), serving.end());
  return order;
}

Result<std::vector<NodeId>> rollout_order(const PolicyInput& input) {
  RETURN_IF_ERROR(require_running_cluster(input));
  ASSIGN_OR_RETURN(auto order, rolling_order(input, {}));
  std::ranges::stable_partition(
      order, [&](const NodeId& name) { return !input.fleet.find(name)->arbitrator; });
  // The first data node keeps its place. The writer goes behind the arbitrators again.
  if (!order.empty()) put_writer_last(input, std::span(order).subspan(1));
  return order;
}

void append_steps(Steps& steps, const NodeId& node, std::initializer_list<StepKind> kinds) {
  for (const StepKind kind : kinds) steps.push_back({kind, node});
}

}  // namespace skep::coordinator::operations
