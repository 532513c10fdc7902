#include "agent/reconcilers/consul/configuration.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "agent/clients/service_users.h"
#include "agent/clients/tls_files.h"
#include "agent/reconcilers/consul/versions.h"
#include "agent/reconcilers/shared/recursors.h"
#include "common/ipv4.h"
#include "common/strings.h"

namespace skep::agent::consul {
namespace {

// With the default of 5, an election takes over 5 s. With 1, a busy two-core machine looks dead.
constexpr int kRaftMultiplier = 2;
constexpr std::uint16_t kDnsPort = 53;
// The most addresses that Consul can put into a DNS answer over UDP.
constexpr int kMaxUdpAnswers = 8;
constexpr auto kDomain = protocol::TrustDomain::Consul;
constexpr const char* kApiAddress = "unix:///consul/data/api.sock";
// Containers on the default network send DNS queries to docker0. Its address is not always
// 172.17.0.1, and Consul exits if it cannot bind an address. This go-sockaddr template resolves to
// the actual address, or to nothing if there is no bridge.
constexpr std::string_view kBridgeAddress = R"({{ GetInterfaceIP "^docker0$" }})";

/// Containers ask only Consul, so it has to forward their queries for outside names. Another Consul
/// or a stub resolver on this host might send a query back, which would then circle forever.
std::vector<std::string> recursors(const Desired& desired) {
  if (!desired.consul.recursors.empty()) return desired.consul.recursors;
  std::vector<std::string> ipv4;
  std::vector<std::string> ipv6;
  for (const std::string& server : desired.name_servers) {
    if (std::ranges::count(desired.peers, server, &protocol::Peer::private_address) > 0) continue;
    if (is_ipv4_recursor(server)) ipv4.push_back(server);
    if (is_ipv6_recursor(server)) ipv6.push_back("[" + server + "]:53");
  }
  // Many hosts are told of IPv6 servers that they have no route to.
  return ipv4.empty() ? ipv6 : ipv4;
}

nlohmann::json tls_settings(const Desired& desired) {
  nlohmann::json json{{"ca_file", tls::ca_path(kDomain)},
                      {"cert_file", tls::certificate_path(kDomain)},
                      {"key_file", tls::key_path(kDomain)},
                      {"verify_incoming", true},
                      {"verify_outgoing", true},
                      {"verify_server_hostname", true}};
  if (is_current_release(desired.consul.image)) return {{"tls", {{"internal_rpc", json}}}};
  return json;
}

nlohmann::json acl_settings(const Desired& desired) {
  // A Consul client also caches that a token does not exist yet, by default for 30 s.
  return {{"primary_datacenter", desired.consul.datacenter},
          {"acl",
           {{"enabled", true},
            {"default_policy", "deny"},
            {"down_policy", "async-cache"},
            {"token_ttl", "1s"}}}};
}

void add_store_settings(nlohmann::json& json) {
  json["addresses"]["http"] = std::string(kApiAddress) + " 127.0.0.1";
  json["ports"]["http"] = protocol::kStorePort;
  // Without a leader, each of Docker's many reads would otherwise wait for 7 s (README.md).
  json["performance"]["rpc_hold_timeout"] = "100ms";
}

nlohmann::json settings(const Desired& desired) {
  nlohmann::json json{{"datacenter", desired.consul.datacenter},
                      {"node_name", desired.node},
                      {"data_dir", "/consul/data"},
                      {"server", desired.server},
                      {"bind_addr", desired.address},
                      {"advertise_addr", desired.address},
                      {"client_addr", "127.0.0.1"},
                      {"addresses",
                       {{"dns", "127.0.0.1 " + desired.address + " " + std::string(kBridgeAddress)},
                        {"http", kApiAddress}}},
                      {"unix_sockets", {{"mode", "0600"}}},
                      {"ports", {{"dns", kDnsPort}}},
                      {"retry_join", desired.others},
                      {"retry_interval", "1s"},
                      {"rejoin_after_leave", true},
                      {"leave_on_terminate", false},
                      {"skip_leave_on_interrupt", true},
                      {"disable_update_check", true},
                      {"performance", {{"raft_multiplier", kRaftMultiplier}}},
                      {"disable_remote_exec", true},
                      {"enable_script_checks", false},
                      {"enable_local_script_checks", false}};
  // By default, a name resolves to only three of its addresses, with no sign that there are more.
  json["dns_config"] = {{"udp_answer_limit", kMaxUdpAnswers}, {"enable_truncate", true}};
  if (desired.tls) json.update(tls_settings(desired));
  if (desired.consul.acl.enabled()) json.update(acl_settings(desired));
  if (desired.consul.store.enabled) add_store_settings(json);
  if (desired.server) json["bootstrap_expect"] = desired.consul.bootstrap_expect;
  if (const auto servers = recursors(desired); !servers.empty()) json["recursors"] = servers;
  if (is_current_release(desired.consul.image)) {
    // By default a server refuses to start after a week offline, and the database waits for it.
    json["server_rejoin_age_max"] = "87600h";
    // Skep does not use the service mesh, which is on by default since 1.14.
    json["connect"]["enabled"] = false;
    json["peering"]["enabled"] = false;
    json["ports"]["grpc_tls"] = -1;
  }
  return json;
}

/// Adds what changes without a restart. None of it may reach a label, even in hashed form.
nlohmann::json with_credentials(nlohmann::json json, const Desired& desired) {
  json["encrypt"] = desired.consul.gossip_key.reveal();  // Used only if a keyring file is missing.
  json["node_meta"][kRevisionKey] = desired.tls_revision;
  const protocol::ConsulAclSpec& acl = desired.consul.acl;
  if (!acl.enabled()) return json;
  const bool current = is_current_release(desired.consul.image);
  nlohmann::json& tokens = json["acl"]["tokens"];
  tokens["agent"] = acl.node_token.reveal();
  tokens[current ? "agent_recovery" : "agent_master"] =
      protocol::consul_recovery_token(acl.node_token).reveal();
  if (desired.server)
    tokens[current ? "initial_management" : "master"] = acl.management_token.reveal();
  return json;
}

docker::ContainerSpec container_spec(const Desired& desired, const std::string& config) {
  docker::ContainerSpec spec{
      .image = desired.consul.image,
      .entrypoint = {kLauncher, std::to_string(kConsulUser), "consul"},
      .command = {"agent", "-config-file=/consul/config/consul.json"},
      .environment = {std::string("CONSUL_HTTP_ADDR=") + kApiAddress},
      .mounts = {{.source = std::string(kConfigDirectory),
                  .target = "/consul/config",
                  .read_only = true},
                 {.source = std::string(kDataDirectory), .target = "/consul/data"},
                 {.source = kLauncher, .target = kLauncher, .read_only = true}},
      .network = "host",
      .restart_always = true,
      // Consul keeps only the first. The last lets `docker exec` reach the socket.
      .capabilities = {"NET_BIND_SERVICE", "SETUID", "SETGID", "DAC_OVERRIDE"}};
  if (desired.tls) {
    const std::string directory = tls::directory(kDomain);
    spec.mounts.push_back({.source = directory, .target = directory, .read_only = true});
  }
  spec.labels[std::string(docker::kConfigLabel)] =
      docker::fingerprint(desired.consul.image + config);
  return spec;
}

}  // namespace

Desired complete(Desired desired) {
  nlohmann::json json = settings(desired);
  desired.config = with_credentials(json, desired).dump(2) + "\n";
  // Hash a fixed bridge address, so that a change to the template does not restart Consul.
  json["addresses"]["dns"] = "127.0.0.1 " + desired.address + " 172.17.0.1";
  // A running Consul learns of new and removed servers by gossip.
  json.erase("retry_join");
  json.erase("bootstrap_expect");
  // An edit of resolv.conf must not restart Consul. It takes effect at the next start.
  if (desired.consul.recursors.empty()) json.erase("recursors");
  desired.container = container_spec(desired, json.dump());
  return desired;
}

std::optional<Change> write_configuration(const Facts& facts, const Desired& desired) {
  if (facts.config != desired.config) {
    return Change{.description = "write Consul's configuration",
                  .effect = MakeDirectory{.path = std::string(kConfigDirectory)},
                  .followed_by = {ReplaceFile{.path = std::string(kConfigPath),
                                              .text = desired.config,
                                              .mode = 0640,
                                              .group = kConsulUser}}};
  }
  const protocol::ConsulAclSpec& acl = desired.consul.acl;
  const Secret& token = desired.server ? acl.management_token : acl.node_token;
  if (facts.stored_token == token) return std::nullopt;
  return Change{.description = "write the token for Consul's command line",
                .effect = ReplaceFile{.path = kTokenPath, .text = token.reveal(), .mode = 0600}};
}

}  // namespace skep::agent::consul
