#include "coordinator/policy/maintenance/stop_order.h"

#include <algorithm>
#include <utility>

#include "common/reasons/policy.h"
#include "common/time.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/bringup/node_number.h"

namespace skep::coordinator {
namespace {

/// How long `skep down` waits for all nodes to report before it starts without some.
constexpr Duration kDownConnectTimeout{10'000};

bool is_member_running(const NodeState& node) {
  const ReconcilerStatus* reconciler = node.reconciler(protocol::reconciler::kGalera);
  // Prefer the reconciler's report, because the next health sample may be two seconds away.
  const bool stopped = reconciler != nullptr && node.spec.sent && node.spec.sent->galera.stopped &&
                       node.observed_for_current_spec(*reconciler) &&
                       node.galera_findings().stopped;
  return !stopped && node.health && node.health->galera.container_running;
}

/// Returns whether a requested stop has timed out or is blocked by an earlier reconciler.
bool is_stop_stalled(const NodeState& node, Tick now) {
  if (!node.spec.sent || !node.spec.sent->galera.stopped) return false;
  const ReconcilerStatus* reconciler = blocking_reconciler(node);
  const bool blocked = reconciler != nullptr &&
                       reconciler->report.reconciler.value != protocol::reconciler::kGalera &&
                       node.observed_for_current_spec(*reconciler) &&
                       now - node.spec.generation_sent_at > kAgentSilenceTimeout;
  const Tick progress_at = std::max(node.spec.generation_sent_at, node.history.join_progress_at);
  return blocked || now - progress_at > kMemberStopTimeout;
}

std::vector<NodeId> unlisted_nodes(const PolicyInput& input) {
  std::vector<NodeId> all = input.state.facts.nodes_with(fact::kNotAdopted);
  std::erase_if(all, [&](const NodeId& node) { return input.fleet.find(node) != nullptr; });
  return all;
}

}  // namespace

std::string unlisted_node_names(const PolicyInput& input) {
  return join_names(unlisted_nodes(input));
}

bool is_first_node_unlisted(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const auto data_node = std::ranges::find(input.fleet.nodes, false, &NodeState::arbitrator);
  if (data_node == input.fleet.nodes.end()) return true;
  const std::uint32_t first = node_number(state, data_node->name, 0);
  return std::ranges::any_of(unlisted_nodes(input), [&](const NodeId& node) {
    return node_number(state, node, first) < first;
  });
}

std::string describe_awaited_node(const PolicyInput& input, const NodeId& node) {
  if (const NodeState* found = input.fleet.find(node)) return describe_node(*found);
  const bool hosts = !input.config.capabilities.manages_machines;
  return node.value + " is no longer in " + input.config.path + ". Add it back and run `skep up`" +
         (hosts ? ". If its host is permanently lost, run `skep replace " + node.value +
                      "` before `skep up`"
                : "");
}

Gate wait_for_node(const PolicyInput& input, ReasonCode reason, const std::string& message,
                   const NodeId& node) {
  std::string text = message + ": " + describe_awaited_node(input, node);
  // If the node was removed, another one takes over its task.
  const bool can_progress = input.fleet.find(node) != nullptr || is_gone(input, node);
  return can_progress ? Gate::wait(reason, std::move(text))
                      : Gate::refuse(Reason::NodeNotInConfig, std::move(text));
}

bool is_unenrolled(const ClusterState& state, const NodeId& node) {
  return !state.has(fact::kAgentKey.of(node));
}

bool is_gone(const PolicyInput& input, const NodeId& node) {
  return input.fleet.find(node) == nullptr && !input.state.has(fact::kNotAdopted.of(node));
}

StopOrder stop_order(const PolicyInput& input, Tick started) {
  const auto& nodes = input.fleet.nodes;
  const Tick now = input.now.tick;
  for (const NodeState& node : nodes) {
    if (is_unenrolled(input.state, node.name) || now - started > kDownConnectTimeout) continue;
    // The first sample of a restarted agent does not yet show whether MariaDB is running.
    const bool known =
        node.phase == Phase::Online ? node.history.samples >= 2 : node.phase == Phase::Refused;
    if (!known)
      return {.message = "waiting for " + node.name.value + " to report",
              .reason = Reason::NodeUnreachable};
  }
  const NodeState* next = nullptr;
  for (auto at = nodes.rbegin(); at != nodes.rend(); ++at) {
    const NodeState& node = *at;
    // Skip a node that is already tearing down, even if its last sample shows a running member.
    const bool tearing_down = node.spec.sent && node.spec.sent->down;
    if (node.phase != Phase::Online || node.refused || tearing_down || !is_member_running(node))
      continue;
    // A member whose stop has stalled is stopped by the teardown instead.
    if (is_stop_stalled(node, now)) continue;
    // Stop joiners and arbitrators first. Left alone, they would form a cluster with no data.
    const bool has_data = holds_data(node, input.state.get(fact::kStateUuid));
    if (next == nullptr || !has_data) next = &node;
    if (!has_data) break;
  }
  if (next == nullptr) return {.step = StopStep::Teardown};
  return {.step = StopStep::StopMembers,
          .stopping = next,
          .message = "waiting for " + std::string(next->arbitrator ? "garbd" : "MariaDB") + " on " +
                     next->name.value + " to stop",
          .reason = Reason::AwaitingStopTurn};
}

bool is_torn_down(const NodeState& node) {
  if (node.spec.teardown_generation == 0) return false;
  const ReconcilerStatus* engine = node.reconciler(protocol::reconciler::kEngine);
  if (engine == nullptr || engine->ready_generation < node.spec.teardown_generation) return false;
  if (!node.observed_in_this_run(*engine)) return false;
  return std::ranges::all_of(node.reconcilers, [&](const auto& entry) {
    const ReconcilerStatus& reconciler = entry.second;
    if (reconciler.report.generation < node.spec.teardown_generation) return true;
    // A reconciler that is working again has found more to remove, such as data to wipe.
    const bool ready = reconciler.report.state == protocol::ReconcilerState::Ready;
    return ready && reconciler.ready_generation >= node.spec.teardown_generation;
  });
}

}  // namespace skep::coordinator
