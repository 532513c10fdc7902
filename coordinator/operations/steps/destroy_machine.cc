// The irreversible steps of taking a machine out of the cluster. They follow retire_machine.cc.
//
// Two invariants:
// - A machine is destroyed only while the others have all data and keep their quorums. Each step
//   repeats that check, because a long time, or an outage, may have passed since the previous one.
// - A machine is forgotten only after the provider has destroyed it. Otherwise it could keep
//   running, and be billed, with no record of it.
//
// Maintenance::Leaving orders the agent to stop its member for good, and to remove its services.
// The machine *has left* (fact::kHasLeft) once that member is certain to commit nothing more. It is
// then *detached*: a recovery no longer waits for its position, and cannot bootstrap from it.
//
// The last three steps are special. Fence and DiscardKept handle a lost machine that the service
// has replaced, and Discard gives up the whole cluster.

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/operations/retirement.h"
#include "coordinator/operations/roster_changes.h"
#include "coordinator/operations/steps/removal_support.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/auto_replace.h"
#include "coordinator/policy/maintenance/stop_order.h"

namespace skep::coordinator::operations {
namespace {

/// Leaving takes seconds. If a broken machine cannot do it, the others evict it once it is gone.
constexpr Duration kLeaveStepTimeout{120'000};

Entry mark_as_left(const NodeId& node) {
  return Put{{{fact::kHasLeft.of(node), true},
              {fact::kMember.of(node), kUnset},
              {fact::kMemberBeforeRecovery.of(node), kUnset},
              {fact::kJoinAllowed.of(node), kUnset}}};
}

/// Orders the machine to leave, if the removal is still safe. `stopped` means that the operation
/// has stopped its member.
Outcome begin_leaving(const StepInput& input, bool stopped) {
  Outcome verified = verify_removal(input);
  if (!std::holds_alternative<Done>(verified)) return verified;
  Record record{{set_maintenance(input, Maintenance::Leaving)}};
  // A stopped member has left at once, because it is never told to run again. So has one whose
  // peers are not serving: if it has data, the check then passes only after a clean stop of the
  // whole cluster.
  const bool cannot_commit = stopped || !is_served_by_others(input, input.name);
  if (cannot_commit) record.entries.push_back(mark_as_left(input.name));
  const bool has_several_servers = count_servers(input.fleet.nodes) > 1;
  if (has_several_servers)
    record.entries.emplace_back(Put{{{fact::kServer.of(input.name), kUnset}}});
  return record;
}

bool has_acked_order_to_leave(const NodeState& node) {
  return node.spec.sent && node.spec.sent->leave &&
         node.spec.acked_generation >= node.spec.assign.generation;
}

/// Goes on although the agent has not removed its services, if they end anyway: destroying the
/// machine ends them, and a complete `skep down` already has. An existing host is not destroyed,
/// and nothing but its own agent can stop what runs there.
Outcome skip_teardown(const StepInput& input) {
  if (input.config.capabilities.manages_machines || is_down_complete(input.state)) return Done{};
  return Blocked{refusal(
      Reason::NodeStillOnline, "cannot remove the cluster's services from " + input.name.value,
      {.fix = {"skep why " + input.name.value, "Or shut the host down permanently."}})};
}

/// Records the machine's ID, and then has the provider destroy that machine. The call is repeated
/// after a crash, and the ID keeps it from hitting another machine of the same name. If the
/// provider lists no machine, the empty ID covers one that an interrupted order may still create.
Outcome request_destruction(const StepInput& input, const NodeState& node) {
  if (!node.provisioning.machine_exists.has_value()) {
    if (input.elapsed <= kFailureTimeout) return Wait{"waiting for the provider"};
    return Blocked{{Code::Unavailable, "the provider does not answer", Reason::AwaitingProvider}};
  }
  const auto id = fact::kMachineToDestroy.of(input.name);
  if (!is_committed(input.operation.steps[input.operation.current]))
    return Record{{Put{{{id, *node.provisioning.machine_exists ? node.machine->id : ""}}}}};

  const MachineEffect effect{MachineEffect::Kind::Destroy, input.name, input.state.get(id)};
  const CallState& calls = node.provisioning.destruction;
  const bool timed_out =
      calls.failing_since && input.now.tick - *calls.failing_since > kEnrollTimeout;
  if (!node.provisioning.destruction_refused && !timed_out) return Perform{effect, calls.message};
  // Tell the operator, but keep trying.
  Error error = node.provisioning.destruction_refused.value_or(
      Error{Code::Unavailable, calls.message, Reason::DestroyFailed});
  const std::string billing = input.config.capabilities.billed ? ", which is still billed" : "";
  return Blocked{std::move(error).within("cannot destroy " + input.name.value + billing), effect};
}

}  // namespace

/// Has the agent leave the swarm and Consul and remove its services. A dead machine is skipped.
Outcome leave_cluster(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  const NodeState& node = *input.node;
  const Maintenance maintenance = maintenance_of(input);
  const bool leaving = maintenance == Maintenance::Leaving;
  const bool online = node.phase == Phase::Online;

  // Until its agent has the order, a member that was not stopped can rejoin and accept writes. If
  // contact is lost or the others fail in that time, nobody can rule out that it has the newest
  // data. The order is then withdrawn, so that a recovery asks for its position.
  const bool may_still_commit =
      leaving && !is_detached(input.state, input.name) && input.state.has(fact::kStateUuid);
  if (may_still_commit) {
    if (!online || !is_served_by_others(input, input.name))
      return Release{"the node may have newer data than the others"};
    if (has_acked_order_to_leave(node)) return Record{{mark_as_left(input.name)}};
  }

  // Only a running machine that fell silent in the middle of leaving is waited for. Skipping any
  // other is safe, because Destroy checks the removal again.
  const bool may_finish_leaving =
      leaving && node.phase != Phase::Absent && input.elapsed <= kLeaveStepTimeout;
  if (!online && !may_finish_leaving) return Done{};
  // The order is part of a spec, and a cluster that stays stopped gets none.
  const bool sends_specs = require_running_cluster(input) || is_cluster_starting(input);
  if (!sends_specs) return skip_teardown(input);
  if (!leaving) return begin_leaving(input, maintenance == Maintenance::Stopped);
  if (is_torn_down(node)) return Done{};
  return input.elapsed <= kLeaveStepTimeout ? Wait{} : skip_teardown(input);
}

/// Destroys the machine, and then forgets it.
Outcome destroy_machine(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  const NodeState& node = *input.node;
  if (node.provisioning.destroyed) return Done{forget_machine(input, input.operation, node)};
  auto risk = find_destruction_risk(input, node, input.operation);
  if (!risk) return request_destruction(input, node);
  // A machine that was taken for dead can return at any moment before it is destroyed.
  const bool has_rejoined = is_active_member(input, node) && !is_detached(input.state, input.name);
  if (has_rejoined) return stop_or_keep_rejoined_member(input);
  return await_safe_removal(input, std::move(*risk));
}

/// For an existing host, the provider destroys nothing. The data stays on the host's disk.
Outcome release_host(const StepInput& input) {
  return destroy_machine(input);
}

/// Takes a lost machine out of the cluster in one transaction. The other nodes then refuse it, and
/// core/auto_replacer.h has it powered off.
///
/// No operator has confirmed this, so no loss of data is accepted, and the disk is kept. Any doubt
/// fails the step instead of blocking it, which leaves the cluster as it was.
Outcome fence_machine(const StepInput& input) {
  if (input.node == nullptr || !is_gone(input, *input.node)) {
    return Failed{refusal(Reason::NodeStillOnline, "the other nodes no longer confirm that " +
                                                       input.name.value + " is gone")};
  }
  if (auto risk = find_removal_risk(input, *input.node, std::nullopt))
    return Failed{*std::move(risk)};
  return Done{keep_machine(input, input.operation, *input.node)};
}

/// Destroys a kept machine, and then forgets it. An existing host is only forgotten.
Outcome discard_kept_machine(const StepInput& input) {
  const auto key = fact::kKeptMachine.of(input.name.value);
  const auto found = input.fleet.kept.find(input.name);
  const KeptState kept = found == input.fleet.kept.end() ? KeptState{} : found->second;
  if (kept.destroyed || !input.state.has(key)) return Done{{Put{{{key, kUnset}}}}};

  const MachineEffect effect{MachineEffect::Kind::Destroy, input.name, input.state.get(key).id};
  const CallState& calls = kept.destruction;
  const bool timed_out =
      calls.failing_since && input.now.tick - *calls.failing_since > kFailureTimeout;
  if (!timed_out) return Perform{effect, calls.message};
  return Blocked{{Code::Unavailable, "cannot destroy " + input.name.value + ": " + calls.message,
                  Reason::DestroyFailed},
                 effect};
}

/// Destroys one machine of a cluster that is given up, so there is no data or quorum to protect.
/// The last such step resets the ledger, which until then still lists every machine.
Outcome discard_machine(const StepInput& input) {
  if (input.node != nullptr && !input.node->provisioning.destroyed) {
    Outcome outcome = request_destruction(input, *input.node);
    // The service must not try to recover what remains. The cluster is therefore marked as down in
    // the transaction that precedes the first destruction.
    if (auto* record = std::get_if<Record>(&outcome))
      record->entries.emplace_back(Put{{{fact::kDown, DownState::Done}}});
    return outcome;
  }
  const bool is_last_machine = input.operation.current + 1 >= input.operation.steps.size();
  if (!is_last_machine) return Done{};
  return Done{forget_cluster(input.state)};
}

}  // namespace skep::coordinator::operations
