// When may the cluster switch to a restored copy of its data, and what does that switch record?
//
// A restore first stages the copy on one node, beside the live data, under a new state UUID. Until
// the switch, it can be aborted. The switch is one ledger transaction, and it is final: the old
// history must never serve again. Its seqnos are usually higher than the copy's, so only the UUID
// keeps it from winning the next bootstrap. restore.h describes the whole procedure.

#include "coordinator/policy/recovery/restore.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/data_differences.h"
#include "coordinator/policy/recovery/gate_recovery.h"
#include "coordinator/policy/recovery/plan_recover.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/security/accounts.h"
#include "coordinator/policy/spec/server_settings.h"

namespace skep::coordinator {
namespace {

/// The restored member needs Consul and the swarm, and those need all servers to form.
std::optional<Error> check_restore_quorum(const PolicyInput& input,
                                          const std::vector<NodeId>& offline) {
  const Survivors servers = surviving_servers(input.fleet.nodes, offline);
  const bool formed = is_gate_open(input.state, fact::kQuorateGate);
  const bool excluded = std::ranges::all_of(
      offline, [&](const NodeId& node) { return is_excluded(input.state, node); });
  // Once formed, a majority is enough. Excluded nodes were dealt with by the recovery that excluded
  // them, which restores the quorum if it has to (plan_quorum_recovery.h).
  const bool can_have_leader =
      formed ? servers.has_quorum() || excluded : servers.remaining.size() == servers.total;
  if (can_have_leader) return std::nullopt;
  const std::string names = join_names(offline);
  const std::string give_up =
      formed ? recover_command(input.config.capabilities, names) : "skep replace " + names;
  return refusal(Reason::NodeUnreachable, "cannot restore without " + names,
                 {.cause = "Too few Consul servers are reachable to start the database.",
                  .fix = {"skep up  # starts machines that are off",
                          give_up + "  # if they are permanently lost"}});
}

/// A member that is left behind in the Primary Component would keep accepting writes.
/// An offline agent does not show whether its member runs, but Galera does: the cluster is then
/// larger than the number of running members that we can reach.
std::optional<Error> check_members_reachable(const PolicyInput& input,
                                             const std::vector<NodeId>& offline) {
  const auto running = std::ranges::count_if(input.fleet.nodes, [](const NodeState& node) {
    return node.phase == Phase::Online && node.health && node.health->galera.container_running;
  });
  const bool sees_more = std::ranges::any_of(input.fleet.nodes, [&](const NodeState& node) {
    return holds_data(node, input.state.get(fact::kStateUuid)) &&
           node.health->galera.size > running;
  });
  if (offline.empty() || !sees_more) return std::nullopt;
  return refusal(Reason::MemberMayBeServing, "cannot stop the member on " + join_names(offline),
                 {.cause = "Its agent is unreachable, so it would keep serving the old data.",
                  .fix = {"skep up  # restarts the agent", "Or power the machine off."}});
}

/// Clears the positions, differences and tasks that refer to the old data.
FactUpdates forget_replaced_history(const ClusterState& state) {
  FactUpdates facts{{fact::kLastCommonPosition, kUnset},
                    {fact::kLastStoppedNode, kUnset},
                    {fact::kLastStoppedPosition, kUnset}};
  facts.append(record_differences(state, {}));
  facts.append(forget_init_scripts(state));
  for (const auto& [reason, message] : state.facts.all(fact::kLatchedCondition))
    facts.unset(fact::kLatchedCondition.of(reason));
  for (const NodeId& node : state.facts.nodes()) {
    facts.unset(fact::kStoppedPosition.of(node));
    facts.unset(fact::kForceSstEpoch.of(node));
    facts.unset(fact::kLastView.of(node));
    facts.unset(fact::kTask.of(node));
    if (state.get(fact::kMaintenance.of(node)) != Maintenance::Leaving)
      facts.unset(fact::kMaintenance.of(node));
  }
  return facts;
}

}  // namespace

const Operation* unfinished_restore(const ClusterState& state) {
  for (const Operation& operation : state.get(fact::kOperations)) {
    if (std::holds_alternative<RestoreParams>(operation.params)) return &operation;
  }
  return nullptr;
}

bool is_staging_restore(const ClusterState& state) {
  const Operation* restore = unfinished_restore(state);
  return restore != nullptr && !has_switched_data(restore->steps);
}

bool is_seeding(const ClusterState& state) {
  const Operation* restore = unfinished_restore(state);
  return restore != nullptr && std::get<RestoreParams>(restore->params).seed;
}

protocol::ServerSettings restored_settings(const ClusterState& state, const RestoreParams& params) {
  return for_site(params.server, params.seed ? params.seed->number : site_number(state));
}

bool is_draining_for_restore(const ClusterState& state) {
  return is_staging_restore(state) &&
         std::ranges::any_of(current_operation(state)->steps, [](const Step& step) {
           return step.kind == StepKind::DrainCluster && step.state != StepState::Pending;
         });
}

bool awaits_restored_bootstrap(const ClusterState& state) {
  const Intent* recovery = state.has(fact::kRestoreEpoch) ? open_recovery(state) : nullptr;
  return recovery != nullptr && intent_epoch(*recovery) == state.get(fact::kRestoreEpoch);
}

bool predates_restore(const ClusterState& state, const NodeId& node) {
  return state.has(fact::kPredatesRestore.of(node));
}

protocol::RestoreSpec restore_spec(const ClusterState& state, const NodeId& node) {
  const Operation* restore = unfinished_restore(state);
  const bool staging = is_staging_restore(state);
  protocol::RestoreSpec spec{.epoch = state.get(fact::kRestoreEpoch)};
  if (restore == nullptr) return spec;
  const auto& params = std::get<RestoreParams>(restore->params);
  spec.staging = staging && restore->steps.front().node == node;
  spec.discards = !staging && params.discards;
  // CheckRestore waits for a node that has nothing left to do, so that must come first.
  const bool is_checked = restore->steps.front().state == StepState::Done;
  spec.takes_received_copy = spec.staging && params.received && is_checked;
  return spec;
}

std::optional<Error> find_restore_obstacle(const PolicyInput& input) {
  if (std::string message = describe_blocking_pause(input, "a restore"); !message.empty())
    return refusal(Reason::NodePaused, std::move(message));
  if (const std::string names = unlisted_node_names(input); !names.empty()) {
    return refusal(Reason::NodeNotInConfig, names + " would keep serving the old data",
                   {.fix = {"Add it back to " + input.config.path + " and run `skep up`."}});
  }
  std::vector<NodeId> offline;
  for (const NodeState& node : input.fleet.nodes) {
    // An agent that rejects this ledger would not follow the restore.
    if (node.refused && node.hello) return Error(*node.refused).within(node.name.value);
    if (node.phase != Phase::Online) offline.push_back(node.name);
  }
  if (auto error = check_restore_quorum(input, offline)) return error;
  return check_members_reachable(input, offline);
}

std::vector<Entry> switch_to_staged_copy(const PolicyInput& input, const RestoreParams& params,
                                         const NodeId& source) {
  const ClusterState& state = input.state;
  const Position& staged = state.get(fact::kStagedPosition);
  const Epoch epoch = state.get(fact::kEpoch) + 1;
  FactUpdates facts = forget_replaced_history(state);
  // Only the copy has this UUID, so only it can be bootstrapped. The old high-water mark would
  // refuse that bootstrap as a loss of data.
  facts.set(fact::kStateUuid, staged.uuid);
  facts.set(fact::kHighestSeqno, staged.seqno);
  facts.set(fact::kRestoreEpoch, epoch);
  // This renames the Galera cluster, so that a member that missed the restore cannot connect.
  facts.set(fact::kGroupEpoch, epoch);
  facts.set(fact::kRestoredBackup, params.from_cluster.empty() ? params.target.backup : "");
  for (const NodeState& node : input.fleet.nodes) {
    facts.set(fact::kPredatesRestore.of(node.name), node.name != source);
    // The other nodes must still not wait for an excluded one.
    if (is_excluded(state, node.name)) facts.set(fact::kExcluded.of(node.name), Exclusion{staged});
  }
  facts.unset(fact::kExcluded.of(source));
  // Another cluster's backup brings that cluster's accounts, so no password counts as applied.
  if (params.origin != state.get(fact::kClusterId)) {
    for (const auto& [user, id] : state.facts.all(fact::kAppliedPassword))
      facts.unset(fact::kAppliedPassword.of(user));
  }
  if (params.seed) facts.append(record_seed(state, *params.seed));
  std::vector<Entry> entries = force_recovery(input, "a backup was restored");
  entries.emplace_back(Put{std::move(facts)});
  entries.push_back(set_cluster_settings(state, restored_settings(state, params)));
  return entries;
}

Result<void> check_no_suspended_restore(const Facts& facts) {
  for (const Operation& operation : facts.get(fact::kOperations)) {
    const bool has_yet_to_switch = std::holds_alternative<RestoreParams>(operation.params) &&
                                   !is_final(operation.state) &&
                                   !has_switched_data(operation.steps);
    if (!has_yet_to_switch) continue;
    return refusal(Reason::OperationInProgress, "a restore was interrupted. Nothing was changed",
                   {.fix = {"skep operation abort  # keeps the present data",
                            "skep operation resume  # or replace it"}});
  }
  return {};
}

}  // namespace skep::coordinator
