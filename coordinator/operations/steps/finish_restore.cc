// The steps of a restore after its switch, the transaction that made the restored copy the
// cluster's data (prepare_restore.cc). The usual policies bootstrap the copy and let the other
// members join, so these steps mostly watch. They never fail, as there is nothing to go back to.
//
// Each node sets its old data aside when it learns of the restore. With --discard-old-data there is
// no space for both, so DiscardReplaced deletes the old data. It is the only step here that can
// lose anything, and keeps two invariants:
// - The old data goes one node at a time, and only while the nodes that have lost theirs serve the
//   restored data. If the copy turns out to be unusable, the remaining nodes still have the old.
// - Old data stays if it may have transactions that the backup repository lacks.

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/backup.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/operations/steps/any_member.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/bringup/plan_bootstrap.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/recovery/restore.h"
#include "coordinator/policy/security/accounts.h"
#include "protocol/report/set_aside.h"

namespace skep::coordinator::operations {
namespace {

/// For this long, a node may still report a problem of its old data. Stopping MariaDB takes 60 s.
constexpr Duration kOldReportsTime{90'000};
constexpr Duration kReapplyAccountsTimeout{300'000};
constexpr int kMaxRestoredBootstraps = 3;

/// A failed bootstrap is tried again in a new epoch, so a copy that cannot start would keep the
/// step waiting forever.
std::optional<Error> find_repeated_bootstrap_failure(const ClusterState& state) {
  int failures = 0;
  for (const Intent& intent : state.intents) {
    const bool failed_since_restore = intent.kind() == IntentKind::Bootstrap &&
                                      intent.state == IntentState::Failed &&
                                      intent_epoch(intent) >= state.get(fact::kRestoreEpoch);
    if (!failed_since_restore) continue;
    if (++failures < kMaxRestoredBootstraps) continue;
    return Error{Code::Unavailable,
                 "the restored copy does not start: " + intent.outcome.message,
                 Reason::BootstrapFailed,
                 {.fix = {"skep logs " + intent.node.value + " --container db"}}};
  }
  return std::nullopt;
}

std::optional<Error> find_restored_start_problem(const StepInput& input) {
  if (input.node == nullptr) return unknown_node_error(input.name);
  if (const Gate gate = decide_bootstrap(input).gate; gate.refused) return gate.error();
  if (auto failure = find_repeated_bootstrap_failure(input.state)) return failure;
  return find_stall(input, *input.node);
}

Blocked block_without_copy(Error error) {
  error.explanation.fix.emplace_back(
      "If the copy is lost, abort this operation and run `skep restore` again.");
  return {std::move(error)};
}

/// Returns whether the old data of the step's node may have the last copy of some transactions. If
/// the member that was to archive them was not even serving, any node's may.
bool has_unarchived_data(const StepInput& input) {
  const Step& flush =
      *std::ranges::find(input.operation.steps, StepKind::FlushArchive, &Step::kind);
  return flush.state == StepState::Skipped ||
         (flush.state == StepState::Failed && flush.node == input.name);
}

/// Waits for `node`, or blocks once it has stalled. Its early reports are ignored: they may be
/// about the old data, or about a lack of space that has just ended.
Outcome await_restored_node(const StepInput& input, const NodeState& node, std::string activity) {
  auto stall = input.elapsed > kOldReportsTime ? find_stall(input, node) : std::nullopt;
  if (stall) return Blocked{*std::move(stall)};
  return Wait{std::move(activity)};
}

/// Returns a node that has deleted its old data in an earlier step and is not serving, or null.
const NodeState* find_emptied_node_not_serving(const StepInput& input) {
  for (const Step& earlier : std::span(input.operation.steps).first(input.operation.current)) {
    const bool has_no_old_data =
        earlier.state == StepState::Done &&
        (earlier.kind == StepKind::DiscardData || earlier.kind == StepKind::DiscardReplaced);
    const NodeState* node = input.fleet.find(earlier.node);
    if (has_no_old_data && node != nullptr && !is_known_serving(input, *node)) return node;
  }
  return nullptr;
}

/// Returns whether the node cannot join because DiscardReplaced has spared its old data. It joins
/// once the operator has deleted that.
bool lacks_space_beside_kept_data(const StepInput& input, const NodeState& node) {
  const auto keeps_data = [&](const Step& step) {
    return step.kind == StepKind::DiscardReplaced && step.node == node.name &&
           step.state == StepState::Skipped;
  };
  return std::ranges::any_of(input.operation.steps, keeps_data) &&
         gate_join(input, node).reason == Reason::DiskTooSmall;
}

}  // namespace

/// Waits until the cluster has been bootstrapped from the copy.
Outcome start_restored(const StepInput& input) {
  if (auto stopped = await_restart_after_down(input)) return *std::move(stopped);
  // The switch has pinned the copy's UUID, and only giving up the data unpins it.
  const bool was_wiped =
      input.state.get(fact::kStateUuid) != input.state.get(fact::kStagedPosition).uuid;
  if (was_wiped)
    return block_without_copy(refusal(Reason::StagedCopyLost, "the restored data has been wiped"));
  if (require_running_cluster(input)) return Done{};
  if (input.elapsed > kOldReportsTime) {
    if (auto problem = find_restored_start_problem(input))
      return block_without_copy(*std::move(problem));
  }
  if (bootstrap_intent(input.state, input.state.get(fact::kEpoch)) != nullptr)
    return Wait{"starting MariaDB"};
  const Gate gate = decide_bootstrap(input).gate;
  return Wait{gate.refused ? "" : gate.message};
}

/// The backup has the users and passwords of its time. Clients already connect, so this does not
/// wait for the other members.
Outcome reapply_accounts(const StepInput& input) {
  if (auto reassigned = reassign_if_lost(input)) return *std::move(reassigned);
  if (input.node == nullptr) return Done{};
  if (auto stopped = await_restart_after_down(input)) return *std::move(stopped);
  if (!accepts_queries(*input.node, input.state.get(fact::kStateUuid))) {
    if (auto stall = find_stall(input, *input.node)) return Blocked{*std::move(stall)};
    return Wait{"waiting for the member to serve"};
  }
  if (is_closed_member(input.state, *input.node) && !is_task_assigned(input)) {
    if (input.elapsed <= kMemberOpeningTimeout) return Wait{"waiting for the site to open"};
    return Blocked{
        refusal(Reason::NotPrimarySite, "the site has not opened", {.fix = {"skep why"}})};
  }
  const auto kind = protocol::TaskKind::ApplyAccounts;
  Outcome outcome = run_task(input, {.kind = kind}, kReapplyAccountsTimeout);
  if (auto* failed = std::get_if<Failed>(&outcome)) return Blocked{std::move(failed->error)};
  if (!std::holds_alternative<Done>(outcome)) return outcome;
  Put put{record_accounts(input, kind, input.node->health->task->accounts)};
  put.facts.set(fact::kHasAccounts, true);
  return Done{{std::move(put)}};
}

/// Deletes the old data of one node. By then the restored copy serves, and so does each node that
/// has lost its old data before. An absent node keeps it, and so does one with transactions that
/// the archive lacks.
Outcome discard_replaced(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  if (auto stopped = await_restart_after_down(input)) return *std::move(stopped);
  if (input.node->phase != Phase::Online && input.elapsed > kOldReportsTime)
    return Done{.state = StepState::Skipped, .cause = "the node is unreachable"};
  const Epoch epoch = input.state.get(fact::kRestoreEpoch);
  if (!is_task_assigned(input)) {
    if (const NodeState* emptied = find_emptied_node_not_serving(input)) {
      return await_restored_node(
          input, *emptied, "waiting for " + emptied->name.value + " to serve the restored data");
    }
    // The task deletes the directory to which the agent moves the old data, so that must come
    // first.
    const bool has_set_data_aside = input.node->position_findings().epoch >= epoch;
    if (!has_set_data_aside)
      return await_restored_node(input, *input.node, "setting the old data aside");
    if (has_unarchived_data(input))
      return Done{.state = StepState::Skipped, .cause = "its last transactions are not archived"};
  }
  Outcome outcome =
      run_task(input, {.kind = protocol::TaskKind::DiscardData,
                       .copy = std::string(protocol::kReplacedPrefix) + std::to_string(epoch)});
  if (const auto* failed = std::get_if<Failed>(&outcome))
    return Done{.state = StepState::Failed, .cause = failed->error.message};
  return outcome;
}

/// Waits until all reachable nodes are serving. An absent one joins when it returns.
Outcome join_restored(const StepInput& input) {
  if (auto stopped = await_restart_after_down(input)) return *std::move(stopped);
  std::vector<NodeId> waiting;
  std::vector<Error> stalls;
  bool progressing = false;
  for (const NodeState& node : input.fleet.nodes) {
    // Leaving a node behind is safe. Its data has the old UUID, and it has the old Galera cluster
    // name, so it can neither win a recovery nor join by itself.
    const bool absent = node.phase != Phase::Online && predates_restore(input.state, node.name);
    if (absent || is_detached(input.state, node.name) || is_known_serving(input, node)) continue;
    if (lacks_space_beside_kept_data(input, node)) continue;
    waiting.push_back(node.name);
    if (auto stall = find_stall(input, node)) {
      stalls.push_back(*std::move(stall));
      continue;
    }
    // A node that waits for its turn may be queued behind a stalled one, so that is no progress.
    const bool is_queued = gate_join(input, node).reason == Reason::TooManyJoiners;
    if (!is_queued) progressing = true;
  }
  if (waiting.empty()) return Done{};
  const bool is_stuck = !progressing && !stalls.empty() && input.elapsed > kOldReportsTime;
  if (is_stuck) return Blocked{std::move(stalls.front())};
  return Wait{"waiting for " + join_names(waiting)};
}

}  // namespace skep::coordinator::operations
