// Decides which member `skep down` stops next, and when the nodes may remove their services.
//
// Members stop one at a time, so that each leaves a Primary Component that goes on without it. The
// last one then has every row, and Galera marks it safe_to_bootstrap (Galera manual, "Restarting
// the Cluster"). If all stopped at once, none might be marked, and any machine could then have the
// only copy of the newest rows (removal.cc). The teardown of Consul, the swarm and Docker comes
// afterwards, because the members talk over the swarm's overlay network.
//
// No wait here is endless: a node that does not report or does not stop is passed over.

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
  const bool stop_sent = node.spec.sent && node.spec.sent->galera.stopped;
  const bool stop_confirmed = stop_sent && reconciler != nullptr &&
                              node.observed_for_current_spec(*reconciler) &&
                              node.galera_findings().stopped;
  return !stop_confirmed && node.health && node.health->galera.container_running;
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

/// Returns whether it is known if the node runs a member, or no report is to be expected. The first
/// sample of a restarted agent does not yet show whether MariaDB is running.
bool has_reported_for_down(const NodeState& node) {
  return node.phase == Phase::Online ? node.history.samples >= 2 : node.phase == Phase::Refused;
}

/// Returns whether the node runs a member that an orderly stop can still reach.
bool awaits_orderly_stop(const NodeState& node, Tick now) {
  const bool follows_specs = node.phase == Phase::Online && !node.refused;
  // The last sample of a node that is already tearing down may still show a running member.
  const bool tearing_down = node.spec.sent && node.spec.sent->down;
  // A member whose stop has stalled is stopped by the teardown instead.
  return follows_specs && !tearing_down && is_member_running(node) && !is_stop_stalled(node, now);
}

/// Returns the member to stop now, or null if none is left.
const NodeState* next_member_to_stop(const PolicyInput& input) {
  const NodeState* next = nullptr;
  for (auto at = input.fleet.nodes.rbegin(); at != input.fleet.nodes.rend(); ++at) {
    const NodeState& node = *at;
    if (!awaits_orderly_stop(node, input.now.tick)) continue;
    // Stop joiners and arbitrators first. Left alone, they would form a cluster with no data.
    if (!holds_data(node, input.state.get(fact::kStateUuid))) return &node;
    if (next == nullptr) next = &node;
  }
  return next;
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
  const bool can_progress = input.fleet.find(node) != nullptr || was_removed(input, node);
  return can_progress ? Gate::wait(reason, std::move(text))
                      : Gate::refuse(Reason::NodeNotInConfig, std::move(text));
}

bool is_unenrolled(const ClusterState& state, const NodeId& node) {
  return !state.has(fact::kAgentKey.of(node));
}

bool was_removed(const PolicyInput& input, const NodeId& node) {
  return input.fleet.find(node) == nullptr && !input.state.has(fact::kNotAdopted.of(node));
}

StopOrder stop_order(const PolicyInput& input, Tick started) {
  // A running member that has not reported yet would miss its turn.
  const bool may_wait = input.now.tick - started <= kDownConnectTimeout;
  for (const NodeState& node : input.fleet.nodes) {
    if (!may_wait || is_unenrolled(input.state, node.name) || has_reported_for_down(node)) continue;
    return {.message = "waiting for " + node.name.value + " to report",
            .reason = Reason::NodeUnreachable};
  }
  const NodeState* next = next_member_to_stop(input);
  if (next == nullptr) return {.step = StopStep::Teardown};
  return {.step = StopStep::StopMembers,
          .stopping = next,
          .message = "waiting for " + std::string(next->arbitrator ? "garbd" : "MariaDB") + " on " +
                     next->name.value + " to stop",
          .reason = Reason::AwaitingStopTurn};
}

bool is_torn_down(const NodeState& node) {
  if (node.spec.teardown_generation == 0) return false;
  // Docker is the last step of a teardown (agent/reconcile/registry.cc). The report must be from
  // this run, because an agent repeats its old reports.
  const ReconcilerStatus* engine = node.reconciler(protocol::reconciler::kEngine);
  if (engine == nullptr || engine->ready_generation < node.spec.teardown_generation) return false;
  if (!node.observed_in_this_run(*engine)) return false;
  return std::ranges::all_of(node.reconcilers, [&](const auto& entry) {
    const ReconcilerStatus& reconciler = entry.second;
    const bool predates_teardown = reconciler.report.generation < node.spec.teardown_generation;
    if (predates_teardown) return true;
    // A reconciler that is working again has found more to remove, such as data to wipe.
    const bool ready = reconciler.report.state == protocol::ReconcilerState::Ready;
    return ready && reconciler.ready_generation >= node.spec.teardown_generation;
  });
}

}  // namespace skep::coordinator
