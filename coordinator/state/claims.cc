#include "coordinator/state/claims.h"

#include <fmt/format.h>

#include <vector>

#include "common/sha256.h"
#include "common/strings.h"
#include "coordinator/model/ledger/credential.h"
#include "protocol/encoding/codec.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator {
namespace {

std::string claim_digest(const std::string& text) {
  constexpr std::size_t kDigits = 32;
  // The prefix keeps this apart from secrets that are themselves derived by hashing.
  return text.empty() ? "none" : "digest " + sha256("claim:" + text).substr(0, kDigits);
}

std::string claim_peers(const std::vector<protocol::Peer>& peers) {
  std::vector<std::string> parts;
  for (const protocol::Peer& peer : peers) {
    parts.push_back(fmt::format("{:?} at {:?}", peer.node.value, peer.private_address));
  }
  return parts.empty() ? "none" : join(parts, ", ");
}

/// Leaves out what the agents of a healthy cluster may have stored at different moments.
std::string claim_pairings(const protocol::NodeSpec& spec) {
  if (!spec.site) return "none";
  protocol::NodeSpec lasting;
  lasting.site = protocol::SiteSpec{
      .number = spec.site->number, .paired = spec.site->paired, .seed = spec.site->seed};
  return claim_digest(protocol::encode(lasting));
}

void add_roster_claims(const protocol::NodeSpec& spec, Claims& claims) {
  claims["nodes"] = claim_peers(spec.peers);
  claims["removed nodes"] = claim_peers(spec.removed_peers);
  for (const protocol::Peer& peer : spec.peers) {
    claims["overlay address of " + peer.node.value] = peer.overlay_address;
    claims["role of " + peer.node.value] = fmt::format(
        "{}, Consul {}{}", peer.arbitrator ? "arbitrator" : "data",
        peer.consul_server ? "server" : "client", peer.excluded ? ", excluded by a recovery" : "");
  }
}

void add_credential_claims(const protocol::NodeSpec& spec, Claims& claims) {
  claims["credential versions"] =
      fmt::format("revision {}, Consul tokens {}, passwords {}, swarm {}/{}",
                  spec.credential_revision, spec.consul.acl.version, spec.endpoint.monitor.revision,
                  spec.swarm.token_version, spec.swarm.ca_version);
  claims["gossip key"] = claim_digest(spec.consul.gossip_key.reveal());
  claims["monitor password"] = claim_digest(spec.endpoint.monitor.password.reveal());
  claims["Consul ACLs"] = spec.consul.acl.enabled() ? "on" : "off";
  if (spec.self().consul_server)
    claims["Consul management token"] = claim_digest(spec.consul.acl.management_token.reveal());
  for (const protocol::TrustDomain domain : kTrustDomains) {
    if (domain == protocol::TrustDomain::Client && spec.is_arbitrator()) continue;
    const protocol::IdentitySpec* identity = spec.tls.find(domain);
    claims[std::string(protocol::to_string(domain)) + " CA"] =
        identity == nullptr ? "none"
                            : fmt::format("{}, node keys {}{}", claim_digest(identity->authorities),
                                          identity->key_version,
                                          identity->supplied_key.empty() ? "" : ", supplied");
  }
}

}  // namespace

Claims list_claims(const NodeSnapshot& snapshot) {
  const protocol::NodeSpec& spec = *snapshot.spec;
  const protocol::PersistentState& state = snapshot.state;
  protocol::NodeSpec settings;
  protocol::set_server_settings(settings.galera, protocol::server_settings(spec.galera));
  Claims claims{
      {"coordinator term", std::to_string(state.term)},
      {"Galera history", fmt::format("UUID {}, epoch {}, seqno reset in epoch {}", state.state_uuid,
                                     state.epoch, state.seqno_reset_epoch)},
      {"epoch of the last restore", std::to_string(state.restore_epoch)},
      {"Galera cluster name", spec.galera.cluster_name},
      {"MariaDB image", spec.galera.image},
      {"MariaDB settings", claim_digest(protocol::encode(settings))},
      {"pairings", claim_pairings(spec)},
      {"swarm kind", std::string(to_string(spec.swarm.kind))},
      {"swarm ID", spec.swarm.cluster},
      {"overlay subnet", spec.network.subnet},
      {"rebuild", std::to_string(spec.rebuild)},
      {"teardown", fmt::format("{}{}{}", spec.down ? "down" : "none", spec.purge ? " --purge" : "",
                               spec.wipe_data ? " --wipe-data" : "")}};
  add_roster_claims(spec, claims);
  add_credential_claims(spec, claims);
  return claims;
}

}  // namespace skep::coordinator
