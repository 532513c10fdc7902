// The steps that replace the CURVE keys of the coordinator and of all agents.
//
// The new keys are exchanged over SSH, like the first ones, so a stolen CURVE key is of no use for
// obtaining them. No interruption can lock a node out either: any run that may write enrolls the
// nodes that have fact::kEnrollmentDue.

#include "common/reasons/commands.h"
#include "coordinator/model/keyring.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/policy/maintenance/pause.h"

namespace skep::coordinator::operations {
namespace {

/// How long SSH may keep failing before that blocks the operation.
constexpr Duration kSshFailureTolerance{20'000};

bool keeps_failing(const CallState& calls, Tick now) {
  return calls.failing_since && now - *calls.failing_since > kSshFailureTolerance;
}

Error ssh_needed_error(const NodeId& node, Error error) {
  error.message = "cannot give " + node.value + " new keys over SSH: " + error.message;
  if (error.reason == Reason::None) error.reason = Reason::HostUnreachable;
  error.explanation.fix.push_back("skep ssh " + node.value + " -- true  # must succeed");
  return error;
}

/// Returns nullopt once all agents are online with their current keys.
std::optional<Outcome> await_enrolled_agents(const StepInput& input) {
  std::optional<Outcome> outcome;
  for (const NodeState& node : input.fleet.nodes) {
    if (!has_agent(input.state, node.name)) continue;
    const bool due = input.state.has(fact::kEnrollmentDue.of(node.name));
    const bool online =
        node.phase == Phase::Online && node.history.samples > 0 && !node.provisioning.calls.busy;
    const bool is_ready = online && !due && !is_paused(input.state, node.name);
    if (is_ready) continue;
    if (due && keeps_failing(node.provisioning.calls, input.now.tick)) {
      outcome = Blocked{
          ssh_needed_error(node.name, {Code::Unavailable, node.provisioning.calls.message})};
    } else if (auto stall = find_stall(input, node)) {
      outcome = Blocked{std::move(*stall)};
    } else {
      // An obstacle ends the command, so the other nodes finish first.
      return Wait{"waiting for the agent of " + node.name.value};
    }
  }
  return outcome;
}

}  // namespace

/// An agent may stay connected long after SSH has stopped working, and new keys would cut it off.
Outcome check_ssh(const StepInput& input) {
  if (auto outcome = await_enrolled_agents(input)) return std::move(*outcome);
  const MachineEffect effect{MachineEffect::Kind::CheckSsh};
  for (const NodeState& node : input.fleet.nodes) {
    const auto& [calls, result] = node.ssh_access;
    const bool has_logged_in = result && result->has_value();
    if (!has_agent(input.state, node.name) || has_logged_in) continue;
    const bool needs_operator =
        result && (result->error().code == Code::Refused || keeps_failing(calls, input.now.tick));
    if (needs_operator) return Blocked{ssh_needed_error(node.name, result->error()), effect};
    return Perform{effect, "logging in to " + node.name.value};
  }
  return Done{};
}

/// Retires all old keys in one transaction, then waits until the agents have connected again.
Outcome replace_agent_keys(const StepInput& input) {
  if (auto outcome = await_enrolled_agents(input)) return std::move(*outcome);
  // The transaction below also marks the step as running, so the keys are replaced only once.
  if (input.operation.steps[input.operation.current].state == StepState::Running) return Done{};
  const CredentialState old = credential_state(input.state.facts, Credential::CoordinatorKey);
  FactUpdates facts{set_credential_state(Credential::CoordinatorKey, {.version = old.version + 1})};
  for (const NodeState& node : input.fleet.nodes) {
    if (has_agent(input.state, node.name)) facts.set(fact::kEnrollmentDue.of(node.name), true);
  }
  return Record{{Put{std::move(facts)}}};
}

}  // namespace skep::coordinator::operations
