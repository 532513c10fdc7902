#include "coordinator/policy/swarm/store_tokens.h"

#include <algorithm>

#include "coordinator/policy/security/certificates.h"

namespace skep::coordinator {
namespace {

std::uint64_t engine_key_version(const ClusterState& state, const NodeId& node) {
  const IssuedCertificate* issued = issued_certificate(state, node, protocol::TrustDomain::Engine);
  return issued != nullptr ? issued->key_version
                           : credential_state(state.facts, Credential::NodeKeys).active();
}

}  // namespace

protocol::StoreSpec build_store_spec(const PolicyInput& input, const Keyring& keyring) {
  if (!input.config.security.consul_acls) return {.enabled = true};
  const CredentialState keys = credential_state(input.state.facts, Credential::NodeKeys);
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

}  // namespace skep::coordinator
