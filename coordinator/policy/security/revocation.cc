#include "coordinator/policy/security/revocation.h"

#include <string>

#include "coordinator/model/keyring.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/security/rotation.h"

namespace skep::coordinator {
namespace {

CredentialState token_state(const ClusterState& state) {
  return credential_state(state.facts, Credential::ConsulTokens);
}

CredentialState next_phase(CredentialState state) {
  using enum RotationPhase;
  if (state.phase == Settled) return {state.version + 1, Distribute};
  if (state.phase == Distribute) return {state.version, Activate};
  return {state.version, state.phase == Activate ? Retire : Settled};
}

bool is_revocation_due(const ClusterState& state) {
  const bool is_running = is_gate_open(state, fact::kBootstrapGate) && !state.has(fact::kDown);
  return has_exposed_tokens(state) && current_node_operation(state) == nullptr && is_running;
}

}  // namespace

FactUpdate mark_tokens_exposed(const ClusterState& state) {
  return {fact::kExposedTokens, token_state(state).version};
}

bool has_exposed_tokens(const ClusterState& state) {
  // A machine that is removed in the middle of a rotation knows the new version too. This then
  // stays true when that rotation has settled, and another one follows.
  return token_state(state).oldest() <= state.get(fact::kExposedTokens);
}

std::optional<Decision> plan_revocation(const PolicyInput& input) {
  if (!is_revocation_due(input.state) || find_lagging_node(input)) return std::nullopt;
  const CredentialState next = next_phase(token_state(input.state));
  return Decision{.entries = {Put{{set_credential_state(Credential::ConsulTokens, next)}}},
                  .event = EventKind::TokensRotating,
                  .message = "replacing the Consul tokens that a removed machine knew: " +
                             std::string(protocol::to_string(next.phase))};
}

bool is_revocation_progressing(const PolicyInput& input) {
  if (!is_revocation_due(input.state)) return false;
  const auto lagging = find_lagging_node(input);
  if (!lagging) return true;
  const NodeState& node = *lagging->node;
  const Tick since = node.spec.sent ? node.spec.generation_sent_at : node.phase_since;
  return node.phase == Phase::Online && input.now.tick - since <= kFailureTimeout;
}

}  // namespace skep::coordinator
