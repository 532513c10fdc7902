#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

namespace {

/// Returns whether the request wipes or purges, and the completed `skep down` did not.
bool needs_further_teardown(const Request& request, const ClusterState& state) {
  const bool wipes = request.wipe_data && state.get(fact::kWipedEpoch) != state.get(fact::kEpoch);
  return wipes ||
         (request.purge && state.get(fact::kPurgedIncarnation) != current_incarnation(state));
}

}  // namespace

bool is_tearing_down(const PolicyInput& input) {
  if (input.request.kind == RunKind::Down) {
    return !is_down_complete(input.state) || needs_further_teardown(input.request, input.state);
  }
  return input.request.brings_up() && is_down_in_progress(input.state);
}

}  // namespace skep::coordinator
