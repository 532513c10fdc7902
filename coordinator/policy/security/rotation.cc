// Decides when a rotation of credentials may enter its next phase.
//
// The nodes first accept the new version (Distribute), then use it (Activate), and then stop
// accepting the old one (Retire). Nodes in adjacent phases can talk to each other. A node that is
// two phases behind rejects the others or is rejected, and drops out of Galera or Consul.
//
// The invariant is therefore that a phase is recorded only after the running services of every node
// have applied the one before. A majority is not enough.

#include "coordinator/policy/security/rotation.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/reasons/operations.h"
#include "coordinator/model/keyring.h"
#include "coordinator/model/nodes/enrollment.h"
#include "coordinator/model/nodes/report.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/security/certificates.h"
#include "coordinator/policy/security/client_tls.h"
#include "coordinator/policy/security/revocation.h"

namespace skep::coordinator {
namespace {

Error awaiting(const NodeState& node, std::string_view what) {
  return {Code::TimedOut,
          node.name.value + ": waiting for " + std::string(what),
          Reason::AwaitingCredentials,
          {.fix = {"skep why " + node.name.value}}};
}

/// Follows the credentials from the ledger to the spec, to the reconcilers, and to the running
/// services. That the agent has the spec does not show that a service has loaded them.
std::optional<Error> find_unapplied_credential(const PolicyInput& input, const NodeState& node) {
  namespace name = protocol::reconciler;
  // Otherwise the checks below would pass for the spec of the previous phase.
  const bool sent_current_phase = node.spec.sent && node.spec.sent->credential_revision ==
                                                        credential_revision(input.state.facts);
  if (!sent_current_phase) return awaiting(node, "its new credentials");
  for (const char* reconciler : {name::kCertificates, name::kConsul, name::kSwarm, name::kGalera}) {
    if (auto error = find_unapplied_spec(node, reconciler)) return error;
  }
  if (node.has_encrypted_disk() && is_unsettled(input.state, Credential::DiskKeys)) {
    if (auto error = find_unapplied_spec(node, name::kEncryption)) return error;
  }
  const auto& pending = node.reconciler(name::kCertificates)->report.findings.certificates.pending;
  if (!pending.empty() || !has_current_certificates(input, node))
    return awaiting(node, "its new certificates");
  if (!has_current_passwords(node)) return awaiting(node, "MariaDB to accept the passwords");
  const protocol::SwarmFindings& swarm = node.swarm_findings();
  const bool swarm_lags = swarm.ca_version < node.spec.sent->swarm.ca_version ||
                          swarm.token_version < node.spec.sent->swarm.token_version;
  if (node.server && swarm_lags) return awaiting(node, "the swarm to replace its credentials");
  return std::nullopt;
}

}  // namespace

std::vector<Credential> phased_credentials(RotationScope scope) {
  using enum Credential;
  switch (scope) {
    case RotationScope::Certificates:
      return {NodeKeys};
    case RotationScope::Ca:
      return {EngineCa, ConsulCa, GaleraCa, NodeKeys};
    case RotationScope::Gossip:
      return {GossipKey};
    case RotationScope::Passwords:
      return {Passwords, ConsulTokens};
    case RotationScope::All:
      return {EngineCa, ConsulCa, GaleraCa, NodeKeys, GossipKey, Passwords, ConsulTokens, DiskKeys};
    case RotationScope::DiskKeys:
      return {DiskKeys};
    case RotationScope::ClientCa:
      return {ClientCa};
    case RotationScope::Swarm:
    case RotationScope::AgentKeys:
      break;
  }
  return {};
}

bool needs_rolling_restart(RotationScope scope) {
  using enum RotationScope;
  return scope == Certificates || scope == Ca || scope == All;
}

bool is_unsettled(const ClusterState& state, Credential kind) {
  if (kind == Credential::ConsulTokens && has_exposed_tokens(state)) return false;
  return credential_state(state.facts, kind).phase != RotationPhase::Settled;
}

std::optional<RotationScope> unfinished_scope(const ClusterState& state) {
  using enum RotationScope;
  const auto count_unsettled = [&](RotationScope scope) {
    return std::ranges::count_if(phased_credentials(scope),
                                 [&](Credential kind) { return is_unsettled(state, kind); });
  };
  const auto total = count_unsettled(All);
  if (total == 0) return std::nullopt;
  for (const RotationScope scope : {Gossip, Passwords, DiskKeys, Certificates, Ca}) {
    if (count_unsettled(scope) == total) return scope;
  }
  return All;
}

bool is_rotating(const ClusterState& state) {
  const Operation* operation = current_operation(state);
  return operation != nullptr && std::holds_alternative<RotateParams>(operation->params);
}

std::optional<Error> find_unapplied_spec(const NodeState& node, std::string_view reconciler) {
  const ReconcilerStatus* status = node.reconciler(reconciler);
  if (status == nullptr || !node.spec.sent) return awaiting(node, reconciler);
  const protocol::Report& report = status->problem();
  if (report.outdated || report.generation < node.spec.assign.generation)
    return awaiting(node, reconciler);
  // A reconciler that is ready but gives a reason has left a change undone.
  if (report.reason != Reason::None) return timeout_error(report).within(node.name.value);
  if (report.state != protocol::ReconcilerState::Ready) return awaiting(node, reconciler);
  return std::nullopt;
}

std::optional<LaggingNode> find_lagging_node(const PolicyInput& input) {
  std::optional<LaggingNode> lagging;
  for (const NodeState& node : input.fleet.nodes) {
    // A future machine gets the credentials of its time. One that awaits adoption has some already.
    if (is_unenrolled(input.state, node.name) && !input.state.has(fact::kAdoptionPending)) continue;
    // An offline node cannot be skipped: it runs, or comes back, with the spec that it last got.
    if (node.phase != Phase::Online) return LaggingNode{&node, awaiting(node, "its agent")};
    auto error = find_unapplied_credential(input, node);
    // A node's own failure tells the operator more than another node's wait.
    const bool found_failure = lagging && lagging->error.reason != Reason::AwaitingCredentials;
    if (error && !found_failure) lagging = {&node, std::move(*error)};
  }
  return lagging;
}

}  // namespace skep::coordinator
