#include "coordinator/policy/maintenance/planned_maintenance.h"

#include <fmt/format.h>

#include "common/reasons/galera.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/recovery/restore.h"
#include "protocol/reconciler_names.h"

namespace skep::coordinator {

namespace {

/// Returns whether the step needs its node's member, and does nothing that would stop it.
bool leaves_member_running(StepKind kind) {
  using enum StepKind;
  constexpr std::array kHarmless{Drain,        MoveWriter,       BlockWrites, SaveRows,
                                 RewriteRows,  UnblockWrites,    PlanAlter,   AlterTable,
                                 CleanUpAlter, ValidateSettings, ApplyOnline, RestoreOnline,
                                 CheckUpgrade, SetPassword,      FlushArchive};
  return std::ranges::count(kHarmless, kind) > 0;
}

/// Returns whether the node is in a state that the operation cannot have caused. A machine that is
/// being added or removed may be in any state.
bool has_failed_by_itself(const ClusterState& state, const NodeState& node, const Step& step) {
  if (is_retiring(state, node.name) || is_detached(state, node.name)) return false;
  if (node.phase == Phase::Lost || node.phase == Phase::Absent) {
    const bool reboots = step.kind == StepKind::Reboot || step.kind == StepKind::AwaitWipe;
    const bool is_rebooting = reboots && step.node == node.name;
    return !is_rebooting && step.kind != StepKind::ReplaceAgentKeys;
  }
  const bool is_meant_to_run =
      state.get(fact::kMaintenance.of(node.name)) <= Maintenance::Drained &&
      step.node == node.name && leaves_member_running(step.kind);
  const bool is_reporting = node.phase == Phase::Online && node.health;
  const bool refuses_queries =
      !node.arbitrator && !accepts_queries(node, state.get(fact::kStateUuid));
  return is_meant_to_run && is_reporting && refuses_queries;
}

}  // namespace

std::optional<std::string> planned_maintenance(const ClusterState& state, const NodeState& node) {
  const Operation* operation = current_operation(state);
  if (operation == nullptr || operation->state != OperationState::Running) return std::nullopt;
  // A member that keeps failing to start is not part of any plan.
  constexpr std::uint32_t kRepeatedFailures = 3;
  const ReconcilerStatus* member = node.reconciler(protocol::reconciler::kGalera);
  const bool keeps_failing =
      member != nullptr &&
      (member->failures >= kRepeatedFailures || member->report.reason == Reason::MemberCrashLoop);
  if (keeps_failing) return std::nullopt;
  const Step& step = operation->steps[operation->current];
  if (has_failed_by_itself(state, node, step)) return std::nullopt;
  const bool taken_out = state.get(fact::kMaintenance.of(node.name)) >= Maintenance::Drained;
  const std::string& uuid = state.get(fact::kStateUuid);
  // Reserving changes nothing, but the node may still be recovering from the step before.
  const bool is_untouched =
      step.kind == StepKind::Reserve &&
      (operation->current == 0 || operation->steps[operation->current - 1].node != node.name);
  const bool being_set_up = step.node == node.name && !is_untouched &&
                            !describe_not_serving(node, Membership{}, uuid).empty();
  const bool getting_keys = step.kind == StepKind::ReplaceAgentKeys &&
                            step.state == StepState::Running && node.phase != Phase::Absent;
  const bool restoring = operation == unfinished_restore(state) && node.phase == Phase::Online &&
                         (is_draining_for_restore(state) || !is_staging_restore(state));
  if (!taken_out && !being_set_up && !getting_keys && !restoring) return std::nullopt;
  return fmt::format("operation {} ({}): {}", operation->id, operation->title,
                     step_title(step.kind));
}

}  // namespace skep::coordinator
