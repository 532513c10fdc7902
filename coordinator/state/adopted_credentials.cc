#include "coordinator/state/adopted_credentials.h"

#include <algorithm>
#include <optional>

#include "common/explanation.h"
#include "common/files.h"
#include "common/reasons/state.h"
#include "common/x509.h"
#include "coordinator/model/keyring.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/pki/credential_store.h"

namespace skep::coordinator {
namespace {

using protocol::IdentitySpec;
using protocol::TrustDomain;

/// Nodes refuse to go back to a lower version, so the numbering continues.
void adopt_version(Credential kind, std::uint64_t version, StateFile& state) {
  if (version > 1) state.facts.apply({set_credential_state(kind, {.version = version})});
}

void adopt_secret(CredentialVersion id, const Secret& secret, StateFile& state) {
  if (secret.empty()) return;
  adopt_version(id.kind, id.version, state);
  state.files[credential_file(id)] = secret.reveal() + "\n";
}

/// Returns nullopt unless the node has a certificate in `domain` that has not expired.
std::optional<IssuedCertificate> stored_certificate(const NodeSnapshot& snapshot,
                                                    TrustDomain domain, Utc now) {
  const IdentitySpec* identity = snapshot.spec ? snapshot.spec->tls.find(domain) : nullptr;
  if (identity == nullptr) return std::nullopt;
  const auto chain = x509::describe(identity->certificate);
  if (!chain || chain->front().not_after <= now) return std::nullopt;
  const x509::Description& leaf = chain->front();
  return IssuedCertificate{.domain = domain,
                           .key_version = identity->key_version,
                           .profile = {.lifetime = leaf.not_after - leaf.not_before},
                           .issued_at = leaf.not_before,
                           .authority_version = 1,
                           .authority = identity->authorities,
                           .certificate = identity->certificate};
}

Result<void> adopt_authority(const IdentitySpec& agreed, const std::vector<NodeSnapshot>& snapshots,
                             StateFile& state) {
  std::vector<NodeId> uncertified;
  bool in_use = false;
  for (const NodeSnapshot& snapshot : snapshots) {
    const bool arbitrator = snapshot.spec && snapshot.spec->is_arbitrator();
    if (auto certificate = stored_certificate(snapshot, agreed.domain, state.at)) {
      auto all = state.facts.get(fact::kCertificates.of(snapshot.node));
      all.push_back(std::move(*certificate));
      state.facts.apply({{fact::kCertificates.of(snapshot.node), std::move(all)}});
      in_use = true;
    } else if (!arbitrator || agreed.domain != TrustDomain::Client) {
      uncertified.push_back(snapshot.node);
    }
  }
  if (in_use) state.files[credential_file({authority_of(agreed.domain)})] = agreed.authorities;
  if (!in_use || uncertified.empty()) return {};
  return refusal(
      Reason::NoStoredSpec,
      "no valid " + std::string(protocol::to_string(agreed.domain)) + " certificate is stored on " +
          join_names(uncertified) + "; nothing was changed",
      {.cause = "The CA's key was lost, so none can be issued until the CA is replaced.",
       .fix = {"Delete the node from skep.yaml, run `skep state adopt`, and add it again."}});
}

}  // namespace

Result<void> adopt_credentials(const protocol::NodeSpec& agreed,
                               const std::vector<NodeSnapshot>& snapshots, StateFile& state) {
  using enum Credential;
  const protocol::MonitorLogin& monitor = agreed.endpoint.monitor;
  const auto& acl = agreed.consul.acl;
  adopt_secret({GossipKey}, agreed.consul.gossip_key, state);
  adopt_secret({ConsulTokens, acl.version}, acl.management_token, state);
  adopt_secret({Passwords, (monitor.revision + 1) / 2}, monitor.password, state);
  adopt_version(Swarm, agreed.swarm.ca_version + 1, state);
  state.facts.apply({{fact::kTlsDisabled, agreed.tls.find(TrustDomain::Galera) == nullptr},
                     {fact::kJoinTokenVersion, agreed.swarm.token_version},
                     {fact::kConsulAclsDisabled, !acl.enabled()}});
  const bool running = !agreed.down && state.facts.has(fact::kStateUuid);
  std::uint64_t key_version = 1;
  for (const IdentitySpec& identity : agreed.tls.identities) {
    key_version = std::max(key_version, identity.key_version);
    if (!running || !identity.supplied_key.empty()) continue;
    RETURN_IF_ERROR(adopt_authority(identity, snapshots, state));
  }
  adopt_version(NodeKeys, key_version, state);
  const protocol::StoreSpec& store = agreed.consul.store;
  adopt_secret({NodeKeys, key_version},
               key_version < store.version ? store.previous_secret : store.secret, state);
  return {};
}

void keep_client_authority(const std::string& directory, StateFile& state) {
  const std::string file = credential_file({Credential::ClientCa});
  const auto in_use = state.files.contains(file) ? std::optional(state.files[file]) : std::nullopt;
  for (const auto& [id, material] : read_keyring(directory).entries) {
    if (id.kind != Credential::ClientCa || !material.can_sign) continue;
    if (in_use && *in_use != material.public_part) continue;
    if (const auto text = read_file(directory + "/" + credential_file(id)); text && *text)
      state.files[file] = **text;
  }
}

}  // namespace skep::coordinator
