#include "coordinator/policy/stop_order.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/time.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/serving.h"
#include "coordinator/policy/node_number.h"

namespace skep::coordinator {
namespace {

/// `down` goes on without a node that has not spoken after so long.
constexpr Duration kDownConnectTimeout{10'000};

bool is_member_running(const NodeState& node) {
  const ReconcilerStatus* reconciler = node.reconciler(protocol::reconciler::kGalera);
  // The room's own word comes first; the next sample may be two seconds away.
  const bool stopped = reconciler != nullptr && node.sent && node.sent->galera.stopped &&
                    node.observed_for_current_spec(*reconciler) && node.galera_findings().stopped;
  return !stopped && node.health && node.health->galera.container_running;
}

/// It was told to stop and does not get there: an earlier room is in the way, or time is up.
bool is_stop_stalled(const NodeState& node, Tick now) {
  if (!node.sent || !node.sent->galera.stopped) return false;
  const ReconcilerStatus* reconciler = blocking_reconciler(node);
  const bool blocked = reconciler != nullptr && reconciler->report.reconciler.value != protocol::reconciler::kGalera &&
                      node.observed_for_current_spec(*reconciler) && now - node.generation_sent_at > kAgentSilenceTimeout;
  return blocked || now - node.generation_sent_at > kMemberStopTimeout;
}

std::set<NodeId> unlisted_nodes(const PolicyInput& input) {
  std::set<NodeId> all;
  for (const auto& known : {input.state.facts.nodes_with(fact::kAgentKey),
                            input.state.facts.nodes_with(fact::kNotAdopted)}) {
    for (const NodeId& node : known) {
      if (input.fleet.find(node) == nullptr) all.insert(node);
    }
  }
  return all;
}

}  // namespace

std::string unlisted_node_names(const PolicyInput& input) {
  const std::set<NodeId> all = unlisted_nodes(input);
  return join_names({all.begin(), all.end()});
}

bool is_first_node_unlisted(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const std::uint32_t first = node_number(state, input.fleet.nodes.front().name, 0);
  return std::ranges::any_of(unlisted_nodes(input), [&](const NodeId& node) {
    return node_number(state, node, first) < first;
  });
}

std::string describe_awaited_node(const PolicyInput& input, const NodeId& node) {
  if (const NodeState* found = input.fleet.find(node)) return describe_node(*found);
  const bool hosts = input.config.provider == ProviderKind::Hosts;
  return node.value + " is not in " + input.config.path +
         " any more. Name it there again, then `skep up`" +
         (hosts ? "; where its host is gone for good, `skep replace " + node.value + "` before that"
                : "");
}

Gate wait_for_node(const PolicyInput& input, Reason reason, const std::string& message,
             const NodeId& node) {
  std::string text = message + ": " + describe_awaited_node(input, node);
  // In the place of one that is gone another begins.
  const bool can_progress = input.fleet.find(node) != nullptr || is_gone(input, node);
  return can_progress ? Gate::wait(reason, std::move(text))
               : Gate::refuse(Reason::NodeNotInConfig, std::move(text));
}

bool is_unenrolled(const ClusterState& state, const NodeId& node) {
  return !state.has(fact::kAgentKey.of(node));
}

bool is_gone(const PolicyInput& input, const NodeId& node) {
  const ClusterState& state = input.state;
  // One that an `adopt` did not take over has no key here, and may run.
  return input.fleet.find(node) == nullptr && is_unenrolled(state, node) &&
         !state.has(fact::kNotAdopted.of(node));
}

StopOrder stop_order(const PolicyInput& input, Tick started) {
  const auto& nodes = input.fleet.nodes;
  const Tick now = input.now.tick;
  for (const NodeState& node : nodes) {
    if (is_unenrolled(input.state, node.name) || now - started > kDownConnectTimeout) continue;
    // An agent that has just been started does not know of its member at its first sample.
    const bool known =
        node.phase == Phase::Online ? node.samples >= 2 : node.phase == Phase::Refused;
    if (!known)
      return {.message = "waits to hear " + node.name.value, .reason = Reason::NodeUnreachable};
  }
  const NodeState* next = nullptr;
  for (auto at = nodes.rbegin(); at != nodes.rend(); ++at) {
    const NodeState& node = *at;
    // Who takes its layers off has no turn any more; its last sample may still say that it runs.
    const bool tearing_down = node.sent && node.sent->down;
    if (node.phase != Phase::Online || node.refused || tearing_down || !is_member_running(node)) continue;
    // What stands in its own turn is stopped with the layers, by the same room.
    if (is_stop_stalled(node, now)) continue;
    // Without their donors joiners would be a group of no history.
    const bool has_data = holds_data(node, input.state.get(fact::kStateUuid));
    if (next == nullptr || !has_data) next = &node;
    if (!has_data) break;
  }
  if (next == nullptr) return {.step = StopStep::Teardown};
  return {.step = StopStep::StopMembers,
          .stopping = next,
          .message = "waits for " + next->name.value + "'s member to stop",
          .reason = Reason::AwaitingStopTurn};
}

bool is_torn_down(const NodeState& node) {
  if (node.teardown_generation == 0) return false;
  const ReconcilerStatus* engine = node.reconciler(protocol::reconciler::kEngine);
  if (engine == nullptr || engine->ready_generation < node.teardown_generation) return false;
  if (!node.observed_in_this_run(*engine)) return false;
  return std::ranges::all_of(node.reconcilers, [&](const auto& entry) {
    const ReconcilerStatus& reconciler = entry.second;
    if (reconciler.report.generation < node.teardown_generation) return true;
    // One that works again has found something to take off, such as data that are to be wiped now.
    const bool ready = reconciler.report.state == protocol::ReconcilerState::Ready;
    return ready && reconciler.ready_generation >= node.teardown_generation;
  });
}

}  // namespace skep::coordinator
