#include "coordinator/policy/bringup/creation.h"

#include <algorithm>
#include <utility>

#include "coordinator/policy/maintenance/stop_order.h"

namespace skep::coordinator {

const NodeState* first_server_at(const PolicyInput& input, protocol::Stage stage) {
  for (const NodeState& node : input.fleet.nodes) {
    if (node.server && node.phase == Phase::Online && verified_stage(node, true) >= stage)
      return &node;
  }
  return nullptr;
}

bool all_servers_report(const Fleet& fleet, std::string_view reconciler,
                        bool (*finding)(const NodeState&)) {
  return std::ranges::all_of(fleet.nodes, [&](const NodeState& node) {
    const ReconcilerStatus* status = node.reconciler(reconciler);
    const bool observed = status != nullptr && node.observed_for_current_spec(*status);
    return !node.server || (node.phase == Phase::Online && observed && finding(node));
  });
}

bool needs_new_intent(const PolicyInput& input, const Intent* creation) {
  // A creator that is only offline keeps the job: it may have done it, and there must not be two.
  return creation == nullptr ||
         (creation->state == IntentState::Open && was_removed(input, creation->node));
}

Decision begin_creation(const PolicyInput& input, const IntentParams& params, EventKind event,
                        const NodeState& node, std::string message) {
  const Intent intent{.node = node.name, .params = params, .at = input.now.utc};
  std::vector<Entry> entries;
  if (const Intent* before = input.state.intent(params)) {
    entries.push_back(End::failed(*before, "taken over by " + node.name.value));
  }
  entries.push_back(Begin{intent});
  return {.entries = std::move(entries),
          .node = node.name,
          .event = event,
          .message = std::move(message)};
}

}  // namespace skep::coordinator
