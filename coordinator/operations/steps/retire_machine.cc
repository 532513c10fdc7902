// The reversible steps of taking a machine out of the cluster. Those in member.cc stop its member.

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
/// How long another member may be out of service before the stopped one is started again.
constexpr Duration kStoppedTimeout{10'000};

Outcome mark_retiring(const StepInput& input) {
  return Record{{Put{{{fact::kRetiring.of(input.name), true}}}}};
}

/// Returns whether waiting a moment will tell more about the machine.
bool is_state_unclear(const StepInput& input, const NodeState& node) {
  if (node.phase == Phase::Online)
    return node.history.samples < 2 && input.elapsed <= kRetirementGrace;
  if (is_unused_machine(input.state, node.name)) return node.provisioning.calls.busy;
  return node.phase != Phase::Absent &&
         std::max(input.elapsed, input.now.tick - node.phase_since) <= kRetirementGrace;
}

/// A member that was put back into service is not active yet, but must not be taken for dead.
bool may_be_restarting(const StepInput& input, const NodeState& node) {
  const Operation& operation = input.operation;
  const bool follows_stop =
      operation.current > 0 && operation.steps[operation.current - 1].kind == StepKind::Stop;
  return follows_stop && node.phase == Phase::Online && require_running_cluster(input) &&
         is_member(input.state, node.name) && !stuck_error(node, input.now.tick) &&
         !has_waited_too_long(input);
}

/// `skep down` can interrupt a removal. If Consul cannot start again without the node's vote, the
/// removal continues only once the cluster runs.
std::optional<Outcome> await_consul_restart(const StepInput& input, const NodeState& node) {
  const auto running = require_running_cluster(input);
  if (running || !node.server || !input.state.has(fact::kStateUuid) ||
      !std::holds_alternative<RemoveParams>(input.operation.params) ||
      surviving_servers(input.fleet.nodes, std::span(&node.name, 1)).has_quorum())
    return std::nullopt;
  if (!input.request.brings_up()) return Blocked{running.error()};
  if (auto stuck = stuck_error(node, input.now.tick)) return Blocked{*std::move(stuck)};
  return Wait{"waiting for the cluster to start"};
}

/// Members receive transactions before they apply them, so the last ones of a member that has just
/// stopped may exist nowhere else. Raising the high-water mark makes every later check ask for
/// them.
Outcome verify_stopped_member(const StepInput& input, const NodeState& node) {
  if (node.phase != Phase::Online) return Release{describe_node(node)};
  const auto& reached = node.galera_findings().position;
  if (reached && reached->uuid == input.state.get(fact::kStateUuid) &&
      reached->seqno > input.state.get(fact::kHighestSeqno) &&
      !is_excluded(input.state, node.name)) {
    return Record{{Put{{{fact::kHighestSeqno, reached->seqno}}}}};
  }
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
/// votes.
Outcome hand_over_votes(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  const NodeState& node = *input.node;
  if (!is_retiring(input.state, input.name)) return mark_retiring(input);
  const bool votes = node.server || input.state.get(fact::kChangingRole) == input.name;
  if (auto held = await_consul_restart(input, node)) return *std::move(held);
  if (node.phase != Phase::Online || !require_running_cluster(input)) return Done{};
  if (is_paused(input.state, input.name)) return Blocked{*find_stall(input, node)};

  // After an outage, the member will be active again as soon as the others are.
  const bool active = is_active_member(input, node);
  const OtherNodes others = check_other_nodes(input);
  const bool outage = !is_served_by_others(input, input.name);
  if (others.coming_up != nullptr && (active || outage) && !is_detached(input.state, input.name))
    return Wait{"waiting for " + others.coming_up->name.value + " to serve"};
  if (!votes) return Done{};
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
  if (input.state.get(fact::kMaintenance.of(input.name)) == Maintenance::Stopped)
    return verify_stopped_member(input, node);
  if (is_active_member(input, node)) return keep_rejoined_member(input);
  if (may_be_restarting(input, node)) return Wait{"waiting for the member to start"};
  if (is_state_unclear(input, node)) return Wait{describe_node(node)};
  if (auto risk = find_removal_risk(input, node, accepted_loss(input.operation)))
    return await_safe_removal(input, std::move(*risk));
  return Done{};
}

/// Undoes the steps above. The member then starts, and votes again, by the usual rules.
Outcome reinstate_machine(const StepInput& input) {
  return Done{{Put{{{fact::kRetiring.of(input.name), kUnset},
                    {fact::kMachineToDestroy.of(input.name), kUnset}}},
               set_maintenance(input, Maintenance::None)}};
}

}  // namespace skep::coordinator::operations
