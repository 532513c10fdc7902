// The steps of `skep rotate`. Each records new versions or phases, and waits for the nodes.
//
// Nodes cannot all switch to a new credential at the same instant, so it goes through phases:
//
//   Phase        Nodes use   Nodes accept
//   Distribute   old         old and new
//   Activate     new         old and new
//   Retire       new         new
//
// Invariant: every node accepts what every other node uses. That holds between adjacent phases, so
// a phase is recorded only when all nodes have confirmed the one before it. No node is skipped, not
// even an offline one: two phases behind, it could no longer talk to the others.

#include <algorithm>
#include <utility>

#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/keyring.h"
#include "coordinator/model/limits.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/security/certificates.h"
#include "coordinator/policy/security/rotation.h"

namespace skep::coordinator::operations {
namespace {

std::vector<Credential> rotated_credentials(const StepInput& input) {
  return phased_credentials(std::get<RotateParams>(input.operation.params).scope);
}

/// `unapplied` says better than a general lack of progress what a serving node is missing.
std::optional<Error> find_rotation_stall(const StepInput& input, const NodeState& node,
                                         const Error& unapplied) {
  auto stall = find_stall(input, node);
  if (stall && stall->reason != Reason::NoProgress) return stall;
  // A node that stays ready never stalls by the general rule, even if it ignores its credentials.
  const Duration waited = std::min(input.elapsed, input.now.tick - node.spec.generation_sent_at);
  const bool idle =
      node.phase == Phase::Online && blocking_reconciler(node) == nullptr && waited > kStallTimeout;
  return stall || idle ? std::optional(unapplied) : std::nullopt;
}

/// Waits until the running services of all nodes have the credentials that the ledger selects.
Outcome await_credentials(const StepInput& input) {
  if (auto running = require_running_cluster(input); !running) {
    if (!is_cluster_starting(input)) return Blocked{std::move(running).error()};
    return Wait{"waiting for the cluster to be bootstrapped"};
  }
  const auto lagging = find_lagging_node(input);
  if (!lagging) return Done{};
  if (auto stall = check_other_nodes(input).stall) return Blocked{std::move(*stall)};
  if (auto stall = find_rotation_stall(input, *lagging->node, lagging->error))
    return Blocked{std::move(*stall)};
  return Wait{lagging->error.message};
}

/// Docker needs a restart for a new identity, so each node keeps its old one until its turn.
void hold_engine_identities(const StepInput& input, FactUpdates& facts) {
  for (const Step& step : input.operation.steps) {
    if (step.kind == StepKind::RestartDocker && input.fleet.find(step.node) != nullptr)
      facts.set(fact::kEngineIdentityHeld.of(step.node), true);
  }
}

/// A settled credential gets a new version. One that an aborted rotation has left unsettled keeps
/// its version, and never goes back to an earlier phase: some nodes may already have stopped
/// accepting the old version.
Outcome enter_phase(const StepInput& input, RotationPhase phase) {
  if (has_step_begun(input)) return await_credentials(input);
  FactUpdates facts;
  for (const Credential kind : rotated_credentials(input)) {
    CredentialState state = credential_state(input.state.facts, kind);
    if (state.phase == RotationPhase::Settled) ++state.version;
    state.phase = std::max(state.phase, phase);
    facts.add(set_credential_state(kind, state));
  }
  hold_engine_identities(input, facts);
  return Record{{Put{std::move(facts)}}};
}

bool was_sent_new_engine_identity(const StepInput& input, const NodeState& node) {
  const auto* identity =
      node.spec.sent ? node.spec.sent->tls.find(protocol::TrustDomain::Engine) : nullptr;
  return identity != nullptr && has_current_certificates(input, node) &&
         identity->key_version ==
             credential_state(input.state.facts, Credential::NodeKeys).active();
}

}  // namespace

Outcome distribute_credentials(const StepInput& input) {
  return enter_phase(input, RotationPhase::Distribute);
}

Outcome activate_credentials(const StepInput& input) {
  return enter_phase(input, RotationPhase::Activate);
}

Outcome retire_credentials(const StepInput& input) {
  return enter_phase(input, RotationPhase::Retire);
}

/// Docker takes the swarm's nodes through phases of its own.
Outcome rotate_swarm(const StepInput& input) {
  if (has_step_begun(input)) return await_credentials(input);
  const std::uint64_t version = credential_state(input.state.facts, Credential::Swarm).version;
  return Record{{Put{{set_credential_state(Credential::Swarm, {version + 1})}}}};
}

/// Gives Docker its new identity while the member is stopped. Consul restarts along with Docker.
Outcome restart_docker(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  const NodeState& node = *input.node;
  // Replacing a machine deletes its facts. The new one has the same name, but was never stopped.
  if (maintenance_of(input) != Maintenance::Stopped) return Release{"the machine was replaced"};
  if (is_paused(input.state, input.name)) return Release{"the node was paused"};
  if (node.phase != Phase::Online) return Release{describe_node(node)};
  if (!has_step_begun(input))
    return Record{{Put{{{fact::kEngineIdentityHeld.of(input.name), kUnset}}}}};

  auto unapplied = find_unapplied_spec(node, protocol::reconciler::kCertificates);
  if (!unapplied) unapplied = find_unapplied_spec(node, protocol::reconciler::kEngine);
  // A node can also be ready for a spec that still has the old identity.
  if (!unapplied && was_sent_new_engine_identity(input, node)) return Done{};
  auto stall = unapplied ? find_rotation_stall(input, node, *unapplied) : find_stall(input, node);
  if (stall) return Failed{std::move(*stall)};
  return Wait{unapplied ? unapplied->message : ""};
}

/// Until this step, `skep status` reports the rotation as unfinished. So it must stay if a node has
/// missed its restart, because only that makes Galera forget the old CA.
Outcome settle_credentials(const StepInput& input) {
  const RotationScope scope = std::get<RotateParams>(input.operation.params).scope;
  for (const NodeState& node : input.fleet.nodes) {
    if (!needs_rolling_restart(scope) || !has_agent(input.state, node.name)) continue;
    const bool was_restarted =
        std::ranges::count(input.operation.steps, node.name, &Step::node) > 0;
    if (was_restarted) continue;
    return Failed{{Code::Unavailable,
                   node.name.value + " was added during the rotation and has missed the restart",
                   Reason::RolloutIncomplete,
                   {.fix = {"skep rotate " + std::string(protocol::to_string(scope))}}}};
  }
  FactUpdates facts;
  for (const Credential kind : rotated_credentials(input))
    facts.add(set_credential_state(kind, {credential_state(input.state.facts, kind).version}));
  return Done{{Put{std::move(facts)}}};
}

}  // namespace skep::coordinator::operations
