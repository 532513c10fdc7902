// `skep repair`: gives one table the same rows on all members. Each step is one phase of the task
// that agent/tasks/repair/README.md describes.
//
// Any member may have rows that no other has, so the order of the steps loses none of them:
// 1. BlockWrites freezes the table. A later write would be missing from the saved rows.
// 2. SaveRows copies each member's rows into a replicated table.
// 3. RewriteRows fills the table from the copy of the *source*, the member that the operator chose.
// 4. UnblockWrites lets the applications write again.
//
// Invariant: the table is never left blocked or half rewritten. A failure or an abort also ends
// with UnblockWrites, and a rewrite that has begun is finished first.

#include <algorithm>
#include <span>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/operations.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/steps/any_member.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/policy/recovery/data_differences.h"

namespace skep::coordinator::operations {
namespace {

using protocol::repair_refusal;
using protocol::RepairPhase;

/// The task copies a table of any size. It fails by itself if a statement hangs.
constexpr Duration kRepairTaskTimeout = std::chrono::days(30);
/// Members read their catalogs at different times, and a large one only every few minutes.
constexpr Duration kCatalogAgreementTimeout = std::chrono::minutes(15);

/// The catalogs name only their first objects, so others are judged by the sum of all.
bool has_other_definition(const NodeState& a, const NodeState& b,
                          const protocol::TableName& table) {
  if (!a.health || !b.health) return false;
  const auto& first = a.health->catalog;
  const auto& second = b.health->catalog;
  if (!first || !second || first->series != second->series) return false;
  const auto checksum = [name =
                             "table " + to_string(table)](const protocol::CatalogDigest& digest) {
    const auto found = digest.objects.find(name);
    if (found != digest.objects.end()) return found->second;
    return digest.objects.size() < protocol::kMaxCatalogObjects ? 0 : digest.checksum;
  };
  return checksum(first->schemas) != checksum(second->schemas);
}

protocol::TaskSpec repair_task(const StepInput& input, RepairPhase phase) {
  const auto& params = std::get<RepairParams>(input.operation.params);
  protocol::RepairRequest request{.id = input.operation.id,
                                  .phase = phase,
                                  .table = params.table,
                                  .source = params.source,
                                  .free_space = spare_space(input.fleet)};
  for (const NodeState& node : input.fleet.nodes) {
    if (!node.arbitrator) request.members.push_back(node.name);
  }
  return {.kind = protocol::TaskKind::RepairTable, .repair = std::move(request)};
}

Outcome run_on_own_node(const StepInput& input, RepairPhase phase) {
  if (input.node == nullptr)
    return Failed{refusal(Reason::RepairOvertaken, input.name.value + " was removed meanwhile")};
  return run_on_own_member(input, repair_task(input, phase), kRepairTaskTimeout);
}

/// Writes stay blocked until these phases have run. They read only replicated tables, so they do
/// not wait for the source.
Outcome run_until_done(const StepInput& input, RepairPhase phase) {
  Outcome outcome = run_on_any_member(input, repair_task(input, phase), Reason::RepairOvertaken);
  if (auto* blocked = std::get_if<Blocked>(&outcome)) {
    blocked->error.explanation.cause =
        "Writes to the table are blocked until the repair has finished.";
  }
  return outcome;
}

bool has_rewritten(const Operation& operation) {
  return std::ranges::any_of(operation.steps, [](const Step& step) {
    return step.kind == StepKind::RewriteRows && step.state == StepState::Done;
  });
}

}  // namespace

Result<Plan> plan(const PolicyInput& input, const RepairParams& params) {
  RETURN_IF_ERROR(require_running_cluster(input));
  RETURN_IF_ERROR(require_primary_site(input, "repair a table"));
  const NodeState* source = input.fleet.find(params.source);
  if (source == nullptr || source->arbitrator) return unknown_node_error(params.source);
  if (is_system_table(params.table))
    return repair_refusal(params.table, params.source, "it is a system table");
  // A replica's writes fire no triggers.
  if (input.state.has(fact::kImportSource))
    return repair_refusal(params.table, params.source,
                          "the writes of a live import cannot be blocked");

  Plan result{.title = "Repair " + printable_name(params.table) + " from " + params.source.value,
              .steps = {{StepKind::BlockWrites, params.source}}};
  for (const NodeState& node : input.fleet.nodes) {
    if (node.arbitrator) continue;
    if (!can_run_task(input, node)) {
      return refusal(Reason::TableNotRepairable,
                     node.name.value + " is paused or not serving, so its rows cannot be saved",
                     {.fix = {"skep why " + configured_name(node.name).value}});
    }
    result.steps.push_back({StepKind::SaveRows, node.name});
  }
  append_steps(result.steps, params.source, {StepKind::RewriteRows, StepKind::UnblockWrites});
  return result;
}

Result<Steps> unwind(const PolicyInput& input, const Operation& operation,
                     const RepairParams& params) {
  const Step& step = operation.steps[operation.current];
  const NodeState* node = input.fleet.find(step.node);
  // The task gives up if the table was replaced or written to, because the saved rows are then out
  // of date. Such a rewrite must not be finished.
  const bool overtaken = node != nullptr && node->health && node->health->task &&
                         node->health->task->reason == Reason::RepairOvertaken;
  const bool must_finish = (is_committed(step) && !overtaken) || has_rewritten(operation);
  if (!must_finish) return Steps{{StepKind::UnblockWrites, params.source}};
  // Without the service, a refusal would leave the table blocked with nobody working on it.
  if (node == nullptr || !can_run_task(input, *node)) {
    const auto rest = std::span(operation.steps).subspan(operation.current);
    return Steps(rest.begin(), rest.end());
  }
  return refusal(Reason::TableNotRepairable,
                 "the rows are being replaced, so the repair has to finish",
                 {.fix = {"skep operation resume"}});
}

/// Blocks writes, unless the table's definition differs between members. A repair copies only rows.
Outcome block_writes(const StepInput& input) {
  const auto& params = std::get<RepairParams>(input.operation.params);
  if (input.node != nullptr && !is_task_assigned(input)) {
    for (const NodeState& node : input.fleet.nodes) {
      if (!has_other_definition(node, *input.node, params.table)) continue;
      // Catalogs from different positions may differ by a change that only one has reported yet.
      const bool is_comparable =
          share_a_seqno(node.health->catalog->schemas, input.node->health->catalog->schemas);
      if (!is_comparable && input.elapsed < kCatalogAgreementTimeout)
        return Wait{"waiting for " + node.name.value + " to report the same definition"};
      return Failed{repair_refusal(params.table, params.source,
                                   "its definition differs on " + node.name.value)};
    }
  }
  Outcome outcome = run_on_own_node(input, RepairPhase::Block);
  if (auto* failed = std::get_if<Failed>(&outcome);
      failed != nullptr && failed->error.reason == Reason::TableNotRepairable)
    failed->error.code = Code::Refused;
  return outcome;
}

Outcome save_rows(const StepInput& input) {
  return run_on_own_node(input, RepairPhase::Save);
}

Outcome rewrite_rows(const StepInput& input) {
  Outcome outcome = run_until_done(input, RepairPhase::Rewrite);
  // An operation unwinds only once, and its next step unblocks the table in any case.
  if (const auto* failed = std::get_if<Failed>(&outcome);
      failed != nullptr && input.operation.failure)
    return Done{.state = StepState::Failed, .cause = failed->error.message};
  if (auto* done = std::get_if<Done>(&outcome)) {
    TableDifferences differences = recorded_differences(input.state);
    std::erase_if(differences, [&](const TableDifference& difference) {
      return difference.table == std::get<RepairParams>(input.operation.params).table;
    });
    done->entries.emplace_back(Put{record_differences(input.state, std::move(differences))});
  }
  return outcome;
}

Outcome unblock_writes(const StepInput& input) {
  if (!has_rewritten(input.operation)) return run_until_done(input, RepairPhase::Undo);
  Outcome outcome = run_until_done(input, RepairPhase::Unblock);
  if (auto* done = std::get_if<Done>(&outcome); done != nullptr && input.operation.failure) {
    done->summary = std::string("It was too late to stop, so the table was repaired. ") +
                    "Each member's old rows are in the database " + protocol::kRepairDatabase;
  }
  return outcome;
}

}  // namespace skep::coordinator::operations
