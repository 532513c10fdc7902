// `skep alter`: changes the definition of a table without pausing writes for long. The work is a
// task, which agent/tasks/alter/README.md describes.
//
// CleanUpAlter follows the change however it ends, also after a failure or an abort, so that no
// scratch table is left behind.

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/steps/any_member.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/pairing.h"

namespace skep::coordinator::operations {
namespace {

using protocol::AlterPhase;

/// The task copies a table of any size, and waits for as long as the cluster is busy.
constexpr Duration kAlterTaskTimeout = std::chrono::days(90);

protocol::TaskSpec alter_task(const StepInput& input, AlterPhase phase) {
  const auto& params = std::get<AlterParams>(input.operation.params);
  const protocol::AlterRequest request{input.operation.id, phase, params.table, params.change,
                                       spare_space(input.fleet)};
  return {.kind = protocol::TaskKind::AlterTable, .alter = request};
}

}  // namespace

Result<Plan> plan(const PolicyInput& input, const AlterParams& params) {
  RETURN_IF_ERROR(require_running_cluster(input));
  RETURN_IF_ERROR(require_primary_site(input, "alter a table"));
  const std::string table = printable_name(params.table);
  const auto refuse = [&](const std::string& objection) {
    return refusal(Reason::AlterRefused, "cannot alter " + table + ": " + objection);
  };
  if (is_system_table(params.table)) return refuse("it is a system table");
  // A replica's writes fire no triggers.
  if (input.state.has(fact::kImportSource)) return refuse("a live import is in progress");
  // Elsewhere, the copy would conflict with the applications' writes.
  const NodeState* writer =
      input.fleet.find(current_writer(input.fleet, input.now.tick).value_or(NodeId{}));
  if (writer == nullptr || !can_run_task(input, *writer))
    return refuse("the writer is paused or not serving");
  return Plan{.title = (params.dry_run ? "Plan a change of " : "Alter ") + table,
              .steps = {{params.dry_run ? StepKind::PlanAlter : StepKind::AlterTable, writer->name},
                        {StepKind::CleanUpAlter, writer->name}}};
}

Result<Steps> unwind(const PolicyInput&, const Operation& operation, const AlterParams&) {
  if (operation.current == 0) return Steps{{StepKind::CleanUpAlter, operation.steps[0].node}};
  return refusal(Reason::AlterRefused, "the operation is only cleaning up, which has to finish",
                 {.fix = {"skep operation resume"}});
}

Outcome alter_table(const StepInput& input) {
  if (input.node == nullptr)
    return Failed{
        {Code::Unavailable, input.name.value + " was removed meanwhile", Reason::AlterInterrupted}};
  const bool dry_run = std::get<AlterParams>(input.operation.params).dry_run;
  Outcome outcome = run_on_own_member(
      input, alter_task(input, dry_run ? AlterPhase::Plan : AlterPhase::Apply), kAlterTaskTimeout);
  if (auto* done = std::get_if<Done>(&outcome)) done->summary = input.node->health->task->message;
  if (auto* failed = std::get_if<Failed>(&outcome);
      failed != nullptr && failed->error.reason == Reason::AlterRefused)
    failed->error.code = Code::Refused;
  return outcome;
}

Outcome plan_alter(const StepInput& input) {
  return alter_table(input);
}

/// Runs on any member, because the failure of the writer may be what has ended the change.
Outcome clean_up_alter(const StepInput& input) {
  Outcome outcome = run_on_any_member(input, alter_task(input, AlterPhase::CleanUp));
  if (auto* done = std::get_if<Done>(&outcome)) done->summary = input.node->health->task->message;
  return outcome;
}

}  // namespace skep::coordinator::operations
