// The reversible steps of taking a machine out of the cluster. They answer one question: can the
// cluster do without this machine for good?
//
// Invariant: VerifyRemoval passes only if the other members have every committed transaction, and
// Galera, Consul and the swarm keep their quorums (policy/maintenance/removal.h). Only the
// operator's --lose-after overrides the first part. Until destroy_machine.cc takes over, Reinstate
// can undo everything.
//
// A machine is *retiring* from the first of these steps on. Its member is *active* if its agent
// reports it in Galera's Primary Component. There are two ways through:
//
// - An active member can still commit, so no check of its data would stay true. It hands over its
//   votes, the steps in member.cc stop it, and then its final position is checked.
// - Any other machine may be dead, so no step may depend on it. It is judged by what the others
//   report, once it has had a moment to show that it is alive.

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/operations/retirement.h"
#include "coordinator/operations/steps/removal_support.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/recovery/recovery_state.h"

namespace skep::coordinator::operations {
namespace {

/// How long a machine that is silent or broken gets to take part in its own removal.
constexpr Duration kRetirementGrace{30'000};
/// After this long in the step, any obstacle starts the stopped member again.
constexpr Duration kStoppedTimeout{10'000};

Outcome mark_retiring(const StepInput& input) {
  return Record{{Put{{{fact::kRetiring.of(input.name), true}}}}};
}

/// Returns whether waiting a moment will tell more about the machine. An active member looks like a
/// dead one while its agent reconnects, and would then miss its clean stop.
bool is_state_unclear(const StepInput& input, const NodeState& node) {
  if (node.phase == Phase::Online) {
    const bool has_just_connected = node.history.samples < 2;
    return has_just_connected && input.elapsed <= kRetirementGrace;
  }
  // It has no agent to wait for, but a call in flight may be creating it or installing one.
  if (is_unused_machine(input.state, node.name)) return node.provisioning.calls.busy;
  const bool is_off = node.phase == Phase::Absent;
  const Duration silence = std::max(input.elapsed, input.now.tick - node.phase_since);
  return !is_off && silence <= kRetirementGrace;
}

/// A Release starts the member again, and takes the operation back to its Reserve step. The member
/// needs time to rejoin. Stop skips it meanwhile, as it is not active yet, but it must not be taken
/// for dead.
bool may_be_restarting(const StepInput& input, const NodeState& node) {
  const Operation& operation = input.operation;
  const bool follows_stop =
      operation.current > 0 && operation.steps[operation.current - 1].kind == StepKind::Stop;
  if (!follows_stop) return false;
  const bool can_rejoin = node.phase == Phase::Online && require_running_cluster(input) &&
                          is_member(input.state, node.name);
  return can_rejoin && !stuck_error(node, input.now.tick) && !has_waited_too_long(input);
}

/// A stopped Consul keeps its list of voters, and Raft needs a majority of that list to elect a
/// leader. Only a leader can shorten the list. If one of two servers were destroyed now, the other
/// would never get a leader. A replacement is exempt, because its new machine gets the role.
bool is_needed_to_restart_consul(const StepInput& input, const NodeState& node) {
  const bool is_removal = std::holds_alternative<RemoveParams>(input.operation.params);
  const bool was_bootstrapped = input.state.has(fact::kStateUuid);
  return is_removal && was_bootstrapped && node.server &&
         !surviving_servers(input.fleet.nodes, std::span(&node.name, 1)).has_quorum();
}

/// `skep down` can interrupt a removal. If Consul cannot start again without the node's vote, the
/// removal continues only once the cluster runs.
std::optional<Outcome> await_consul_restart(const StepInput& input, const NodeState& node) {
  const auto running = require_running_cluster(input);
  if (running || !is_needed_to_restart_consul(input, node)) return std::nullopt;
  if (!input.request.brings_up()) return Blocked{running.error()};
  if (auto stuck = stuck_error(node, input.now.tick)) return Blocked{*std::move(stuck)};
  return Wait{"waiting for the cluster to start"};
}

/// Returns whether the stopped member has got further than the high-water mark, the highest seqno
/// that the ledger knows to be committed. Seqnos compare only within one history, so a position
/// counts neither with another UUID, nor on a node that a recovery has excluded.
bool is_past_high_water_mark(const StepInput& input, const NodeState& node) {
  const auto& reached = node.galera_findings().position;
  const bool is_same_history = reached && reached->uuid == input.state.get(fact::kStateUuid) &&
                               !is_excluded(input.state, node.name);
  return is_same_history && reached->seqno > input.state.get(fact::kHighestSeqno);
}

/// Members receive transactions before they apply them, so the last ones of a member that has just
/// stopped may be on no other disk. If the others lost power now, only this machine would have
/// them. Its final seqno therefore becomes the high-water mark, and this check and every later one
/// pass only once another member has reached that.
Outcome verify_stopped_member(const StepInput& input, const NodeState& node) {
  if (node.phase != Phase::Online) return Release{describe_node(node)};
  if (is_past_high_water_mark(input, node))
    return Record{{Put{{{fact::kHighestSeqno, node.galera_findings().position->seqno}}}}};
  // If another member has failed since the stop, the cluster needs this one back.
  std::string obstacle = describe_permit_obstacle(input, node);
  if (!node.galera_findings().stopped) obstacle = "the member's final position is not known";
  if (!obstacle.empty()) {
    if (input.elapsed > kStoppedTimeout) return Release{obstacle};
    return Wait{obstacle};
  }
  if (auto risk = find_removal_risk(input, node, accepted_loss(input.operation)))
    return await_safe_removal(input, std::move(*risk));
  return Done{};
}

}  // namespace

/// Marks the machine as retiring, and waits until policy/maintenance/server_roles.h has moved its
/// votes in Consul and the swarm. A voter that merely disappeared would still count toward the size
/// of its Raft group, and would use up a failure that the group can tolerate.
///
/// The step gives up on a machine that cannot take part. That is safe, because VerifyRemoval checks
/// in any case that the remaining voters are a majority.
Outcome hand_over_votes(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  const NodeState& node = *input.node;
  if (!is_retiring(input.state, input.name)) return mark_retiring(input);
  // A demotion clears `server` at once, but the node votes until it reports its new role.
  const bool may_vote = node.server || input.state.get(fact::kChangingRole) == input.name;
  if (auto held = await_consul_restart(input, node)) return *std::move(held);
  if (node.phase != Phase::Online || !require_running_cluster(input)) return Done{};
  if (is_paused(input.state, input.name)) return Blocked{*find_stall(input, node)};

  // After an outage, the member will be active again as soon as the others are. Going on before
  // that would treat it as dead.
  const bool active = is_active_member(input, node);
  const bool outage = !is_served_by_others(input, input.name);
  const bool is_or_becomes_active = (active || outage) && !is_detached(input.state, input.name);
  const OtherNodes others = check_other_nodes(input);
  if (is_or_becomes_active && others.coming_up != nullptr)
    return Wait{"waiting for " + others.coming_up->name.value + " to serve"};
  if (!may_vote) return Done{};
  // The demotion needs a permit, and there is none while another node is not serving.
  if (active && others.stall) return Blocked{*others.stall};
  if (time_since_progress(input) <= (active ? kStallTimeout : kRetirementGrace)) return Wait{};
  if (!active) return Done{};
  return Blocked{{Code::TimedOut,
                  input.name.value + " is still a Consul server or swarm manager",
                  Reason::AwaitingRoleChange,
                  {.fix = {"skep status"}}}};
}

/// Waits until the other nodes have every transaction, and keep their quorums without the machine.
Outcome verify_removal(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  const NodeState& node = *input.node;
  if (!is_retiring(input.state, input.name)) return mark_retiring(input);
  if (maintenance_of(input) == Maintenance::Stopped) return verify_stopped_member(input, node);
  // The member was not stopped, because it was not active. Make sure that this is still so.
  if (is_active_member(input, node)) return stop_or_keep_rejoined_member(input);
  if (may_be_restarting(input, node)) return Wait{"waiting for the member to start"};
  if (is_state_unclear(input, node)) return Wait{describe_node(node)};
  if (auto risk = find_removal_risk(input, node, accepted_loss(input.operation)))
    return await_safe_removal(input, std::move(*risk));
  return Done{};
}

/// Ends the retirement, and cancels a pending destruction. The member then starts, and votes again,
/// by the usual rules.
Outcome reinstate_machine(const StepInput& input) {
  return Done{{Put{{{fact::kRetiring.of(input.name), kUnset},
                    {fact::kMachineToDestroy.of(input.name), kUnset}}},
               set_maintenance(input, Maintenance::None)}};
}

}  // namespace skep::coordinator::operations
