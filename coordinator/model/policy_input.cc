#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

namespace {

/// Returns whether the request wipes or purges, and the completed `skep down` did not.
bool needs_further_teardown(const DownRequest& down, const ClusterState& state) {
  const bool wipes = down.wipe_data && state.get(fact::kWipedEpoch) != state.get(fact::kEpoch);
  return wipes || (down.purge && state.get(fact::kPurgedIncarnation) != current_incarnation(state));
}

}  // namespace

bool is_rebuild_pending(const PolicyInput& input) {
  return input.request.options<UpRequest>().rebuild &&
         input.request.token() != input.state.get(fact::kRebuildToken);
}

bool is_tearing_down(const PolicyInput& input) {
  if (is_rebuild_pending(input)) return true;
  if (const auto* down = std::get_if<DownRequest>(&input.request)) {
    return !is_down_complete(input.state) || needs_further_teardown(*down, input.state);
  }
  return input.request.brings_up() && is_down_in_progress(input.state);
}

bool is_discarding_cluster(const PolicyInput& input) {
  const auto discards = [](const RemoveParams* removal) {
    return removal != nullptr && removal->whole_cluster;
  };
  const Operation* current = current_operation(input.state);
  return discards(input.request.operation<RemoveParams>()) ||
         (current != nullptr && discards(std::get_if<RemoveParams>(&current->params)));
}

}  // namespace skep::coordinator
