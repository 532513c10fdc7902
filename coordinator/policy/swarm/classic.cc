// The decisions for a classic swarm, which keeps all of its shared state in Consul.
//
// Nothing is initialized or joined, and the managers are no Raft group: Consul's quorum is the only
// one to preserve. What remains is to name the swarm, to notice that Consul has lost its state, and
// to give each Docker engine a token for it. An engine's token must stay valid until that engine
// has restarted with a new one.

#include "coordinator/policy/swarm/classic.h"

#include <algorithm>
#include <array>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/keyring.h"
#include "coordinator/model/policy_input.h"
#include "coordinator/policy/bringup/creation.h"
#include "coordinator/policy/security/certificates.h"
#include "coordinator/policy/swarm/managers.h"
#include "protocol/spec/store.h"

namespace skep::coordinator {
namespace {

// The Consul tokens with which the engines and managers of a classic swarm use the cluster store.
//
// Docker reads its token only when it starts, so these tokens take no part in the online rotation
// of the others. A node's token is derived from the material of Credential::NodeKeys, in the
// version of its Engine certificate's key. Token and certificate thus change in one restart.

std::uint64_t engine_key_version(const ClusterState& state, const NodeId& node) {
  const IssuedCertificate* issued = issued_certificate(state, node, protocol::TrustDomain::Engine);
  return issued != nullptr ? issued->key_version
                           : credential_state(state.facts, Credential::NodeKeys).active();
}

/// Returns the store's part of the common spec, with the secrets that only servers may receive.
protocol::StoreSpec build_store_spec(const PolicyInput& input, const Keyring& keyring) {
  if (!input.config.security.consul_acls) return {.enabled = true};
  const CredentialState keys = credential_state(input.state.facts, Credential::NodeKeys);
  // A node that a rotation has yet to restart still uses its old token.
  std::uint64_t oldest_in_use = keys.version;
  for (const NodeState& node : input.fleet.nodes)
    oldest_in_use = std::min(oldest_in_use, engine_key_version(input.state, node.name));
  protocol::StoreSpec store{.enabled = true,
                            .version = keys.version,
                            .secret = keyring.get({Credential::NodeKeys, keys.version}).secret,
                            .oldest_version = std::min(oldest_in_use, keys.oldest())};
  // Servers stop creating the old tokens before any of them revokes these.
  if (oldest_in_use < keys.version)
    store.previous_secret = keyring.get({Credential::NodeKeys, keys.version - 1}).secret;
  return store;
}

/// Derives the token of `node`, and removes those secrets unless it is a Consul server.
void restrict_store_spec(const ClusterState& state, const NodeState& node,
                         protocol::StoreSpec& store) {
  if (store.secret.empty()) return;
  // After `skep state adopt` in the middle of a rotation, only one secret is known.
  const bool previous =
      engine_key_version(state, node.name) < store.version && !store.previous_secret.empty();
  store.token =
      protocol::consul_token(previous ? store.previous_secret : store.secret, node.name.value);
  if (!node.server) store = {.enabled = true, .token = store.token};
}

}  // namespace

/// Agents tell incarnations apart by the swarm's ID, and Docker gives a classic swarm none. The
/// generation never repeats, not even after `skep state adopt`.
std::optional<Decision> ClassicSwarmPolicy::plan_creation(const PolicyInput& input) const {
  if (!is_gate_open(input.state, fact::kQuorateGate) || is_created(input.state))
    return std::nullopt;
  const std::string id = "classic-" + std::to_string(input.state.get(fact::kGeneration));
  return Decision{.entries = {Put{{{fact::kSwarmId, id}}}},
                  .event = EventKind::GateOpened,
                  .message = "the engines will form swarm " + id + " through Consul"};
}

bool ClassicSwarmPolicy::is_created(const ClusterState& state) const {
  return state.has(fact::kSwarmId);
}

Gate ClassicSwarmPolicy::gate(const PolicyInput&, const NodeState&) const {
  return Gate::pass();
}

/// Engines and managers register again by themselves, so only the overlay network can be lost.
bool ClassicSwarmPolicy::is_lost(const PolicyInput& input) const {
  const ClusterState& state = input.state;
  const Intent* creation = state.intent(NetworkCreateIntent{current_incarnation(state)});
  const auto lacks_network = [](const NodeState& node) { return node.network_findings().absent; };
  return creation != nullptr && creation->state == IntentState::Done &&
         all_servers_report(input.fleet, protocol::reconciler::kNetwork, lacks_network);
}

void ClassicSwarmPolicy::add_common_spec(const PolicyInput& input, const Keyring& keyring,
                                         protocol::NodeSpec& spec) const {
  spec.swarm.kind = protocol::SwarmKind::Classic;
  spec.swarm.cluster = input.state.get(fact::kSwarmId);
  spec.consul.store = build_store_spec(input, keyring);
}

void ClassicSwarmPolicy::add_node_spec(const PolicyInput& input, const NodeState& node,
                                       protocol::NodeSpec& spec) const {
  restrict_store_spec(input.state, node, spec.consul.store);
  add_manager_spec(input.config, node, spec);
}

/// The managers elect their primary with a lock in Consul.
std::span<const protocol::RaftGroup> ClassicSwarmPolicy::raft_groups() const {
  static constexpr std::array kGroups{protocol::RaftGroup::Consul};
  return kGroups;
}

/// A Consul server that does not answer reports no role, just like a client.
bool ClassicSwarmPolicy::shows_role(const NodeState& node) const {
  const ReconcilerStatus* consul = node.reconciler(protocol::reconciler::kConsul);
  const bool runs_client = node.spec.sent && !node.spec.sent->self().consul_server &&
                           node.is_ready(protocol::reconciler::kConsul) &&
                           node.observed_for_current_spec(*consul);
  return node.server || runs_client;
}

/// Whether Consul needs one is already known when the outage recovery starts.
std::optional<Decision> ClassicSwarmPolicy::plan_quorum_recovery(const PolicyInput&) const {
  return std::nullopt;
}

Result<void> ClassicSwarmPolicy::require_own_credentials() const {
  return refusal(Reason::NothingToRotate, "a classic swarm has no CA or join tokens of its own",
                 {.cause = "Its engines and managers use Docker's certificates and a Consul token.",
                  .fix = {"skep rotate ca  # replaces both, with a rolling restart"}});
}

protocol::CheckResults ClassicSwarmPolicy::warnings() const {
  return {protocol::CheckResult::warn(
      protocol::Check::Config, Reason::ClassicSwarmOutOfSupport,
      "classic swarm and Docker 20.10 are out of support",
      {.cause = "Their makers publish no security fixes, and these protections are missing.",
       .evidence = {"node isolation: a manager's Docker certificate gives root on every node",
                    "revocation: that also holds for a removed manager, until `skep rotate ca`",
                    "overlay gossip (port 7946) is neither authenticated nor encrypted",
                    "other containers' overlay networks cannot be encrypted",
                    "Consul also accepts plain HTTP from local processes, on 127.0.0.1:485",
                    "every node's Consul token can change all overlay networks",
                    "online rotation: that token changes only when Docker restarts"},
       .fix = {"Unless you need a classic swarm, set `swarm: native`. An existing cluster then "
               "needs `skep rebuild`."}})};
}

}  // namespace skep::coordinator
