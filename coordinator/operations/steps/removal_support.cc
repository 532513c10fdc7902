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
    // Healthy samples are counted consecutively, so their number shows how long it has been well.
    const std::uint32_t samples = node.health ? node.health->good_samples : 0;
    if (samples > 0) time = std::min(time, samples * kHeartbeatInterval);
  }
  return time;
}

Outcome await_safe_removal(const StepInput& input, Error risk) {
  // A member that is behind catches up, and one that is joining brings a copy and a vote.
  const bool may_pass = time_since_progress(input) <= kCatchUpTimeout ||
                        (!stays_down(input) && check_other_nodes(input).coming_up != nullptr);
  if (may_pass) return Wait{risk.message};

  // A failure unwinds the operation, to return to the old machine. There is nothing to return to if
  // that machine has begun to leave, or if its member was not even active and has a successor.
  const Maintenance maintenance = maintenance_of(input);
  const bool taken_over =
      maintenance == Maintenance::None && input.fleet.find(successor_name(input.name)) != nullptr;
  if (taken_over || maintenance == Maintenance::Leaving) return Blocked{std::move(risk)};
  return Failed{std::move(risk)};
}

Outcome stop_or_keep_rejoined_member(const StepInput& input) {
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
