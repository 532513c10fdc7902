// `skep alter`: changes the definition of a table without pausing writes for long. The work is a
// task, which agent/tasks/alter/README.md describes.

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"

namespace skep::coordinator::operations {
namespace {

using protocol::AlterPhase;

/// The task copies a table of any size, and waits for as long as the cluster is busy.
constexpr Duration kAlterTaskTimeout = std::chrono::days(90);
constexpr Duration kCleanUpRetryDelay{10'000};

Outcome run_alter_phase(const StepInput& input, AlterPhase phase) {
  const auto& params = std::get<AlterParams>(input.operation.params);
  const protocol::AlterRequest request{input.operation.id, phase, params.table, params.change,
                                       spare_space(input.fleet)};
  return run_task(input, {.kind = protocol::TaskKind::AlterTable, .alter = request},
                  kAlterTaskTimeout);
}

bool can_run_task(const PolicyInput& input, const NodeState& node) {
  return !node.arbitrator && !is_paused(input.state, node.name) && is_known_serving(input, node);
}

/// Prefers the node that has already been given the task.
const NodeState* choose_cleaner(const PolicyInput& input) {
  const NodeState* chosen = nullptr;
  for (const NodeState& node : input.fleet.nodes) {
    if (can_run_task(input, node) &&
        (chosen == nullptr || input.state.has(fact::kTask.of(node.name))))
      chosen = &node;
  }
  return chosen;
}

Entry withdraw_all_tasks(const ClusterState& state) {
  FactUpdates facts;
  for (const NodeId& node : state.facts.nodes_with(fact::kTask)) facts.unset(fact::kTask.of(node));
  return Put{std::move(facts)};
}

}  // namespace

Result<Plan> plan(const PolicyInput& input, const AlterParams& params) {
  RETURN_IF_ERROR(require_running_cluster(input));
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
                        {StepKind::CleanUpAlter}}};
}

Result<Steps> unwind(const PolicyInput&, const Operation& operation, const AlterParams&) {
  if (operation.current == 0) return Steps{{StepKind::CleanUpAlter}};
  return refusal(Reason::AlterRefused, "the operation is only cleaning up, which has to finish",
                 {.fix = {"skep operation resume"}});
}

Outcome alter_table(const StepInput& input) {
  if (input.node == nullptr)
    return Failed{
        {Code::Unavailable, input.name.value + " was removed meanwhile", Reason::AlterInterrupted}};
  const bool dry_run = std::get<AlterParams>(input.operation.params).dry_run;
  Outcome outcome = run_alter_phase(input, dry_run ? AlterPhase::Plan : AlterPhase::Apply);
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
  const NodeState* node = choose_cleaner(input);
  if (node == nullptr) return Wait{"waiting for a member to serve"};
  Outcome outcome = run_alter_phase({input, input.operation, node->name, node, input.elapsed},
                                    AlterPhase::CleanUp);
  if (std::holds_alternative<Done>(outcome)) return Done{{withdraw_all_tasks(input.state)}};
  auto* failed = std::get_if<Failed>(&outcome);
  if (failed == nullptr) return outcome;
  if (input.elapsed > kCleanUpRetryDelay) return Record{{withdraw_all_tasks(input.state)}};
  return Blocked{std::move(failed->error)};
}

}  // namespace skep::coordinator::operations
