// The steps of a restore after its switch. The usual policies bootstrap the copy and let the other
// members join, so these steps mostly watch. They never fail, as there is nothing to go back to.

#include "common/explanation.h"
#include "common/reasons/backup.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/bringup/plan_bootstrap.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/recovery/restore.h"
#include "coordinator/policy/security/accounts.h"

namespace skep::coordinator::operations {
namespace {

/// For this long, a node may still report a problem of its old data. Stopping MariaDB takes 60 s.
constexpr Duration kOldReportsTime{90'000};
constexpr Duration kReapplyAccountsTimeout{300'000};
constexpr int kMaxRestoredBootstraps = 3;

std::optional<Error> find_repeated_bootstrap_failure(const ClusterState& state) {
  int failures = 0;
  for (const Intent& intent : state.intents) {
    const bool failed = intent.kind() == IntentKind::Bootstrap &&
                        intent.state == IntentState::Failed &&
                        intent_epoch(intent) >= state.get(fact::kRestoreEpoch);
    if (!failed || ++failures < kMaxRestoredBootstraps) continue;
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

}  // namespace

/// Waits until the cluster has been bootstrapped from the copy.
Outcome start_restored(const StepInput& input) {
  if (auto stopped = await_restart_after_down(input)) return *std::move(stopped);
  if (input.state.get(fact::kStateUuid) != input.state.get(fact::kStagedPosition).uuid)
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
  if (input.node == nullptr) return Done{};
  if (auto stopped = await_restart_after_down(input)) return *std::move(stopped);
  if (!accepts_queries(*input.node, input.state.get(fact::kStateUuid))) {
    if (auto stall = find_stall(input, *input.node)) return Blocked{*std::move(stall)};
    return Wait{"waiting for the member to serve"};
  }
  const auto kind = protocol::TaskKind::ApplyAccounts;
  Outcome outcome = run_task(input, {.kind = kind}, kReapplyAccountsTimeout);
  if (auto* failed = std::get_if<Failed>(&outcome)) return Blocked{std::move(failed->error)};
  if (!std::holds_alternative<Done>(outcome)) return outcome;
  Put put{record_accounts(input, kind, input.node->health->task->accounts)};
  put.facts.set(fact::kHasAccounts, true);
  return Done{{std::move(put)}};
}

/// Waits until all reachable nodes are serving. An absent one joins when it returns.
Outcome join_restored(const StepInput& input) {
  if (auto stopped = await_restart_after_down(input)) return *std::move(stopped);
  std::vector<NodeId> waiting;
  std::vector<Error> stalls;
  bool progressing = false;
  for (const NodeState& node : input.fleet.nodes) {
    const bool absent = node.phase != Phase::Online && predates_restore(input.state, node.name);
    if (absent || is_detached(input.state, node.name) || is_known_serving(input, node)) continue;
    waiting.push_back(node.name);
    if (auto stall = find_stall(input, node)) {
      stalls.push_back(*std::move(stall));
    } else if (gate_join(input, node).reason != Reason::TooManyJoiners) {
      progressing = true;
    }
  }
  if (waiting.empty()) return Done{};
  if (!progressing && !stalls.empty() && input.elapsed > kOldReportsTime)
    return Blocked{std::move(stalls.front())};
  return Wait{"waiting for " + join_names(waiting)};
}

}  // namespace skep::coordinator::operations
