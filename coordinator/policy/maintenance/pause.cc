#include "coordinator/policy/maintenance/pause.h"

#include <algorithm>
#include <vector>

namespace skep::coordinator {
namespace {

/// Sets kPausedSince to `value` for the named nodes whose state equals `are_paused`. Returns them.
std::vector<NodeId> update_paused(const PolicyInput& input, const std::vector<NodeId>& named,
                                  bool are_paused, std::optional<Utc> value, Put& put) {
  std::vector<NodeId> changed;
  for (const NodeId& node : named) {
    if (is_paused(input.state, node) != are_paused) continue;
    put.facts.set(fact::kPausedSince.of(node), value);
    changed.push_back(node);
  }
  return changed;
}

}  // namespace

bool is_paused(const ClusterState& state, const NodeId& node) {
  return state.has(fact::kPausedSince.of(node));
}

std::string describe_pause(const ClusterState& state, const NodeId& node) {
  return "since " + format_rfc3339(state.get(fact::kPausedSince.of(node)));
}

std::string paused_node_names(const PolicyInput& input) {
  std::vector<NodeId> nodes;
  for (const NodeState& node : input.fleet.nodes) {
    if (is_paused(input.state, node.name)) nodes.push_back(node.name);
  }
  return join_names(nodes);
}

std::string describe_pause_refusal(const PolicyInput& input) {
  const ClusterState& state = input.state;
  if (!is_down_in_progress(state) && !is_down_complete(state)) return {};
  return "there is nothing to pause: the cluster is stopped or stopping. Start it with `skep up`";
}

std::string describe_blocking_pause(const PolicyInput& input, const std::string& operation) {
  const std::string names = paused_node_names(input);
  if (names.empty()) return {};
  const auto count = std::ranges::count_if(
      input.fleet.nodes, [&](const NodeState& node) { return is_paused(input.state, node.name); });
  return names + (count == 1 ? " is" : " are") + " paused, but " + operation +
         " affects every node. Run `skep resume " + names + "` first. Nothing was changed";
}

std::optional<Decision> plan_pause(const PolicyInput& input) {
  if (!describe_pause_refusal(input).empty()) return std::nullopt;
  Put put;
  const auto paused =
      update_paused(input, input.request.options<PauseRequest>().nodes, false, input.now.utc, put);
  if (paused.empty()) return std::nullopt;
  return Decision{.entries = {put},
                  .node = paused.front(),
                  .event = EventKind::NodePaused,
                  .message = "paused " + join_names(paused) + " until `skep resume`"};
}

std::optional<Decision> plan_resume(const PolicyInput& input) {
  Put put;
  const auto resumed =
      update_paused(input, input.request.options<UpRequest>().resume, true, kUnset, put);
  if (resumed.empty()) return std::nullopt;
  return Decision{.entries = {put},
                  .node = resumed.front(),
                  .event = EventKind::NodeResumed,
                  .message = "resumed " + join_names(resumed)};
}

}  // namespace skep::coordinator
