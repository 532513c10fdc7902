// The steps of a restore up to its switch. finish_restore.cc has those after it.
//
// One node *stages* the backup: it builds a copy beside the present data, with a new state UUID.
// The cluster keeps serving meanwhile. The *switch* is one transaction that pins this UUID and
// starts an outage recovery, which can then only bootstrap from the copy
// (policy/recovery/restore.h).
//
// Invariant: the cluster keeps its present data until the switch, and switches only to a complete
// copy that it can start from. These steps fail rather than block, because a restore that continued
// by itself at some later time would discard the writes made until then.

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/backup.h"
#include "common/reasons/galera.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/recovery/restore.h"
#include "coordinator/policy/recovery/resync.h"

namespace skep::coordinator::operations {
namespace {

/// Long enough for an agent to reconnect, and for Galera to drop a member that has just died.
constexpr Duration kRestoreObstacleTimeout{20'000};
/// Clients are locked out during the drain and the flush.
constexpr Duration kLockoutStepTimeout{30'000};
/// The share of a volume that must remain free for a joiner's logs and gcache.
constexpr std::uint64_t kRestoreReservePercent = 10;

const RestoreParams& restore_params(const StepInput& input) {
  return std::get<RestoreParams>(input.operation.params);
}

Failed fail_unchanged(Error error) {
  error.explanation.evidence.emplace_back("The present data was not changed.");
  return {std::move(error)};
}

/// Returns nullopt once the cluster can be restored, and the step's node has Docker and its volume.
std::optional<Outcome> await_restorable(const StepInput& input) {
  if (input.node == nullptr) return fail_unchanged(unknown_node_error(input.name));
  if (auto stopped = await_restart_after_down(input)) return stopped;
  if (auto obstacle = find_restore_obstacle(input)) {
    if (input.elapsed <= kRestoreObstacleTimeout) return Wait{obstacle->message};
    return fail_unchanged(*std::move(obstacle));
  }
  const bool can_hold_copy =
      input.node->phase == Phase::Online && input.node->is_ready(protocol::reconciler::kRestore);
  if (can_hold_copy) return std::nullopt;
  auto stall = find_stall(input, *input.node);
  if (stall && input.elapsed > kRestoreObstacleTimeout) return fail_unchanged(*std::move(stall));
  return Wait{describe_node(*input.node)};
}

/// Each other data node gets the copy by SST after the switch, when it is too late to find out that
/// it does not fit. The stage job has checked its own volume.
Result<void> check_joiner_space(const StepInput& input, Bytes copy) {
  for (const NodeState& node : input.fleet.nodes) {
    if (&node == input.node || node.arbitrator || node.phase != Phase::Online) continue;
    RETURN_IF_ERROR(
        check_space_for_copy(node, copy, restore_params(input).discards, kRestoreReservePercent));
  }
  return {};
}

Failed fail_staging(const StepInput& input, Error error) {
  if (restore_params(input).discards) {
    error.explanation.evidence.push_back("The cluster's data was not changed. " + input.name.value +
                                         " copies it again from another member.");
    return {std::move(error)};
  }
  if (error.reason == Reason::DiskTooSmall && !restore_params(input).received)
    error.explanation.fix.emplace_back("Or give up the present data, with --discard-old-data.");
  return fail_unchanged(std::move(error));
}

/// Checks a copy that is on the step's node, and records its position.
Outcome accept_copy(const StepInput& input, const protocol::Position& position, Bytes size,
                    Put put) {
  // The UUID is what tells the copy from the old data. If it were the present one, the recovery
  // would choose the highest seqno, which the old data has, and so undo the restore.
  const bool starts_new_history = protocol::is_uuid(position.uuid) && position.usable() &&
                                  position.uuid != input.state.get(fact::kStateUuid);
  if (!starts_new_history) {
    return fail_unchanged(
        {Code::Corrupt, "the restored copy has no new state UUID", Reason::TaskFailed});
  }
  if (auto fits = check_joiner_space(input, size); !fits) return fail_staging(input, fits.error());
  put.facts.set(fact::kStagedPosition, position);
  return Done{{std::move(put)}};
}

/// The node deletes a received copy if its command ends before the agent has taken it.
Outcome await_received_copy(const StepInput& input, const RestoreParams& params) {
  const protocol::Position& position = params.received.value().position;
  const ReconcilerStatus* status = input.node->reconciler(protocol::reconciler::kRestore);
  if (status != nullptr && status->report.findings.restore.staged_uuid == position.uuid)
    return accept_copy(input, position, params.data_size, {});
  if (input.elapsed <= kRestoreObstacleTimeout) return Wait{"taking the received copy"};
  return fail_unchanged({Code::Unavailable,
                         "the received copy is no longer on " + input.name.value,
                         Reason::StagedCopyLost,
                         {.fix = {"skep up  # if the agents are older than this version",
                                  "Run the same `skep import` command again."}}});
}

/// Runs a task that only matters on a working member. Its failure does not stop the restore,
/// because a broken cluster is the one that needs a restore most. The step's state records what
/// happened, and DiscardReplaced reads it.
Outcome try_on_old_member(const StepInput& input, protocol::TaskSpec task, Duration timeout) {
  if (input.node == nullptr || !accepts_queries(*input.node, input.state.get(fact::kStateUuid)))
    return Done{.state = StepState::Skipped, .cause = "the member is not serving"};
  Outcome outcome = run_task(input, std::move(task), timeout);
  if (const auto* failed = std::get_if<Failed>(&outcome))
    return Done{.state = StepState::Failed, .cause = failed->error.message};
  return outcome;
}

/// Returns whether a suspended operation must end with the switch. It was planned for data or
/// settings that the restore replaces.
bool concerns_old_data(const OperationParams& params) {
  return std::holds_alternative<UpgradeParams>(params) ||
         std::holds_alternative<ReconfigureParams>(params) ||
         std::holds_alternative<ResyncParams>(params) ||
         std::holds_alternative<EncryptParams>(params) ||
         std::holds_alternative<RepairParams>(params) ||
         std::holds_alternative<CommandParams>(params) || concerns_site_role(params);
}

}  // namespace

/// Checks that the cluster could start from a copy, before any time is spent on staging one. Also
/// withdraws the task of a suspended operation, which would be taken for this one's.
Outcome check_restore(const StepInput& input) {
  if (auto waiting = await_restorable(input)) return *std::move(waiting);
  Put put;
  for (const NodeId& node : input.state.facts.nodes_with(fact::kTask))
    put.facts.unset(fact::kTask.of(node));
  return Done{{std::move(put)}};
}

/// Has the node download the backup and replay the archive, and records the copy's position.
Outcome stage_restore(const StepInput& input) {
  if (input.node == nullptr) return fail_unchanged(unknown_node_error(input.name));
  if (auto stopped = await_restart_after_down(input)) return *std::move(stopped);
  const RestoreParams& params = restore_params(input);
  if (params.received) return await_received_copy(input, params);
  protocol::TaskSpec task{.kind = protocol::TaskKind::BackupJob};
  task.job = protocol::BackupJobRequest{.kind = protocol::BackupJobKind::Stage,
                                        .target = params.target,
                                        .from_cluster = params.from_cluster,
                                        .server = restored_settings(input.state, params),
                                        .checks_tables = params.discards};
  if (params.seed) task.job->seeds_site = params.seed->number;
  Outcome outcome = run_task(input, std::move(task));
  if (auto* failed = std::get_if<Failed>(&outcome))
    return fail_staging(input, std::move(failed->error));
  if (!std::holds_alternative<Done>(outcome)) return outcome;

  const auto copy = input.node->health->task->job.value_or(protocol::BackupJobResult{});
  if (params.seed && copy.gtid.empty()) {
    return fail_unchanged(
        {Code::Corrupt, "the restored copy has no GTID to follow from", Reason::TaskFailed});
  }
  Put put;
  if (params.seed) put.facts.set(fact::kStagedGtid, copy.gtid);
  return accept_copy(input, copy.position.value_or(protocol::Position{}), copy.data_size,
                     std::move(put));
}

/// Closes all proxies, and lets the writer's clients finish so that their commits get archived.
Outcome drain_cluster(const StepInput& input) {
  // The empty record marks the step as running, and that is what drains all nodes.
  if (!is_draining_for_restore(input.state)) return Record{};
  return try_on_old_member(input, {.kind = protocol::TaskKind::Drain},
                           input.config.client.max_drain_time() + kLockoutStepTimeout);
}

/// Archives the old data's last transactions, so that a later restore can return to them.
Outcome flush_archive(const StepInput& input) {
  protocol::TaskSpec task{.kind = protocol::TaskKind::BackupJob};
  task.job = protocol::BackupJobRequest{.kind = protocol::BackupJobKind::Flush};
  return try_on_old_member(input, std::move(task), kLockoutStepTimeout);
}

/// Repeats the checks, confirms that the copy is still there, and switches to it. Staging can take
/// hours. If the copy had been lost since, the switch would stop all members for a UUID that no
/// node has.
Outcome commit_restore(const StepInput& input) {
  if (auto waiting = await_restorable(input)) return *std::move(waiting);
  const protocol::Report& report = input.node->reconciler(protocol::reconciler::kRestore)->report;
  const bool has_copy =
      report.findings.restore.staged_uuid == input.state.get(fact::kStagedPosition).uuid;
  if (!has_copy) {
    if (input.elapsed <= kFailureTimeout) return Wait{"looking for the restored copy"};
    return fail_unchanged({Code::Unavailable,
                           "the restored copy is no longer on " + input.name.value,
                           Reason::StagedCopyLost,
                           {.fix = {"Run the same `skep restore` command again."}}});
  }
  Done done{switch_to_staged_copy(input, restore_params(input), input.name)};
  for (const Operation& other : input.state.get(fact::kOperations)) {
    const bool concerns_old_role = restore_params(input).seed && concerns_site_role(other.params);
    if (concerns_old_data(other.params) || concerns_old_role) done.superseded.push_back(other.id);
  }
  return done;
}

}  // namespace skep::coordinator::operations
