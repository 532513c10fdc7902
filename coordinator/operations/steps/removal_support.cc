#include "coordinator/operations/steps/removal_support.h"

#include <algorithm>
#include <utility>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "coordinator/operations/steps/support.h"

namespace skep::coordinator::operations {
namespace {

/// Flow control keeps members within a few hundred write sets of each other (galera.md 4.5).
constexpr Duration kCatchUpTimeout{60'000};

}  // namespace

Duration time_since_progress(const StepInput& input) {
  Duration time = input.elapsed;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || &node == input.node) continue;
    const std::uint32_t samples = node.health ? node.health->good_samples : 0;
    if (samples > 0) time = std::min(time, samples * kHeartbeatInterval);
  }
  return time;
}

Outcome await_safe_removal(const StepInput& input, Error risk) {
  const bool stopped = input.state.has(fact::kDown) && !input.request.brings_up();
  if (time_since_progress(input) <= kCatchUpTimeout ||
      (!stopped && check_other_nodes(input).coming_up != nullptr)) {
    return Wait{risk.message};
  }
  const Maintenance maintenance = input.state.get(fact::kMaintenance.of(input.name));
  const bool taken_over =
      maintenance == Maintenance::None && input.fleet.find(successor_name(input.name)) != nullptr;
  if (taken_over || maintenance == Maintenance::Leaving) return Blocked{std::move(risk)};
  return Failed{std::move(risk)};
}

Outcome keep_rejoined_member(const StepInput& input) {
  const std::string message = input.name.value + " has rejoined the cluster";
  const bool can_stop = std::ranges::any_of(input.operation.steps, [&](const Step& step) {
    return step.kind == StepKind::Reserve && step.node == input.name;
  });
  if (can_stop) return Release{message};
  return Failed{
      refusal(Reason::NodeStillOnline, message + ", so its machine was kept",
              {.fix = {"skep replace " + input.name.value + "  # to replace it anyway"}})};
}

}  // namespace skep::coordinator::operations
