#include "coordinator/policy/security/certificate_profile.h"

#include "coordinator/policy/bringup/node_number.h"
#include "coordinator/policy/security/client_tls.h"
#include "coordinator/policy/swarm/managers.h"

namespace skep::coordinator {
namespace {

using protocol::TrustDomain;

/// Consul replicates its state, including all tokens, to any peer with the name server.DC.consul.
/// A server that is being demoted needs that name until it has left the Raft group.
std::string consul_role_name(const PolicyInput& input, const NodeState& node) {
  const bool server = node.server || input.state.get(fact::kChangingRole) == node.name;
  return (server ? "server." : "client.") + input.config.consul.datacenter + ".consul";
}

}  // namespace

bool uses_authority(const Config& config, TrustDomain domain) {
  if (domain == TrustDomain::Client && has_supplied_certificate(config)) return false;
  return domain == TrustDomain::Engine || config.security.tls;
}

bool needs_certificate(const Config& config, const NodeState& node, TrustDomain domain) {
  return uses_authority(config, domain) && !(node.arbitrator && domain == TrustDomain::Client);
}

CertificateProfile certificate_profile(const PolicyInput& input, const NodeState& node,
                                       TrustDomain domain) {
  const std::size_t index = input.fleet.index_by_name.at(node.name.value);
  std::string address = input.config.nodes[index].private_address;
  if (address.empty()) address = input.state.get(fact::kPrivateAddress.of(node.name));
  CertificateProfile profile{.common_name = node.name.value,
                             .names = {node.name.value, address},
                             .lifetime = input.config.security.certificate_lifetime};
  switch (domain) {
    case TrustDomain::Engine:
      profile.client = is_engine_client(input, node);
      // Each renewal restarts Docker, so a short lifetime does not apply.
      profile.lifetime = kDefaultCertificateLifetime;
      break;
    case TrustDomain::Consul:
      profile.client = true;
      profile.names.push_back(consul_role_name(input, node));
      break;
    case TrustDomain::Galera:
      profile.client = true;
      profile.names.push_back(
          overlay_address(input.config.overlay_subnet, node_number(input.state, node.name, index)));
      break;
    case TrustDomain::Client:
      profile.names = client_certificate_names(input);
      break;
  }
  std::erase(profile.names, "");
  return profile;
}

}  // namespace skep::coordinator
