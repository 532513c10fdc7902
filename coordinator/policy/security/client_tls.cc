#include "coordinator/policy/security/client_tls.h"

#include <set>

#include "common/machine_name.h"

namespace skep::coordinator {

bool has_supplied_certificate(const Config& config) {
  return config.security.tls && !config.client_tls.certificate_file.empty();
}

std::vector<std::string> client_certificate_names(const PolicyInput& input) {
  const Config& config = input.config;
  std::set<std::string> names(config.client_tls.names.begin(), config.client_tls.names.end());
  const std::string datacenter_domain = ".service." + config.consul.datacenter + ".consul";
  for (const std::string service : {"mariadb", "writer.mariadb", "reader.mariadb"})
    names.insert({service + ".service.consul", service + datacenter_domain});
  for (const NodeConfig& node : config.nodes) {
    names.insert({node.name.value, configured_name(node.name).value});
    names.insert(node.private_address.empty() ? input.state.get(fact::kPrivateAddress.of(node.name))
                                              : node.private_address);
  }
  names.insert({config.client.virtual_ip, config.client.bridge_address});
  names.erase("");
  return {names.begin(), names.end()};
}

std::string client_authorities(const Config& config, const Facts& facts, const Keyring& keyring) {
  if (has_supplied_certificate(config)) return config.client_tls.supplied.authorities;
  return config.security.tls ? keyring.authorities(facts, protocol::TrustDomain::Client) : "";
}

void add_supplied_certificate(const Config& config, const NodeState& node, protocol::TlsSpec& tls) {
  if (!has_supplied_certificate(config) || node.arbitrator) return;
  const x509::Identity& supplied = config.client_tls.supplied;
  tls.identities.push_back({.domain = protocol::TrustDomain::Client,
                            .authorities = supplied.authorities,
                            .certificate = supplied.certificate,
                            .supplied_key = supplied.key});
}

protocol::MonitorLogin monitor_login(const PolicyInput& input, const Keyring& keyring) {
  const Config& config = input.config;
  const Facts& facts = input.state.facts;
  const CredentialState state = credential_state(facts, Credential::Passwords);
  return {.password = keyring.active(facts, Credential::Passwords).secret,
          .also_accepted = keyring.also_accepted(facts, Credential::Passwords).secret,
          // A rotation changes the account twice: it adds one password and removes another.
          .revision = 2 * state.version - (state.also_accepted() ? 1 : 0),
          .authorities = client_authorities(config, facts, keyring),
          .server_name = has_supplied_certificate(config) ? config.client_tls.names.front() : ""};
}

bool has_current_passwords(const NodeState& node) {
  return node.spec.sent && node.health &&
         node.health->routing.account_revision == node.spec.sent->endpoint.monitor.revision;
}

}  // namespace skep::coordinator
