#include "agent/reconcilers/consul/facts.h"

#include <algorithm>
#include <iterator>

#include "agent/clients/json.h"
#include "agent/clients/tls_files.h"
#include "agent/effects/results.h"
#include "agent/reconcilers/shared/damaged_state.h"
#include "common/ipv4.h"
#include "common/strings.h"

namespace skep::agent::consul {
namespace {

// Serf's member status codes.
constexpr int kAlive = 1;
constexpr int kFailed = 4;

// The services that the agent registers.
constexpr std::array kServiceIds{"galera", "mariadb", "mariadb-writer"};

/// Indexes into the results of probes() and follow_up_probes().
enum ProbeIndex : std::uint8_t {
  kConfigFile,
  kRecoveryFile,
  kResolvFile,
  kRevisionFile,
  kTokenFile,
  kAppliedKeysFile,
  kLanKeyringFile,
  kWanKeyringFile,
  kNodeIdFile,
  kPeersFile,
  kDataListing,
  kInspection,
  kLog,
  kLeader,
  kSelf,
  kMembers,
  kRaftPeers,
  kRaftConfiguration,
  kCatalogNode,
  kFirstService,
  kFirstAclProbe = kFirstService + kServiceIds.size(),
};

/// Returns a Raft address such as "10.77.0.11:8300", or "" if `value` is anything else.
std::string raft_address(const JsonView& value) {
  const std::string text = value.text();
  return text.ends_with(":8300") && parse_ipv4(text.substr(0, text.rfind(':'))) ? text : "";
}

Keyring parse_keyring(const std::string& text) {
  const JsonDocument document(text);
  Keyring keys;
  for (const JsonView& key : document.root().elements()) keys.push_back(key.text());
  return keys;
}

Result<void> read_files(std::span<const EffectResult> results, Facts& facts) {
  std::array<std::string, kDataListing> texts;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    ASSIGN_OR_RETURN(auto text, file_text(results[i]));
    texts.at(i) = std::move(text).value_or("");
  }
  facts.configured_as_server = JsonDocument(texts[kConfigFile]).root()["server"].flag() == true;
  facts.config = std::move(texts[kConfigFile]);
  facts.quorum_recovery = parse_recovery_marker(texts[kRecoveryFile]);
  for (const std::string& line : split_lines(texts[kResolvFile])) {
    const auto fields = split_fields(line);
    if (fields.size() > 1 && fields[0] == "nameserver") facts.name_servers.push_back(fields[1]);
  }
  facts.tls_revision = docker::fingerprint(texts[kRevisionFile]);
  facts.stored_token = Secret(texts[kTokenFile]);
  facts.applied_keys = texts[kAppliedKeysFile];
  facts.keyrings = {parse_keyring(texts[kLanKeyringFile]), parse_keyring(texts[kWanKeyringFile])};
  facts.node_id = first_line(texts[kNodeIdFile]);
  facts.peers = texts[kPeersFile];
  return {};
}

void read_local_agent(std::span<const EffectResult> results, Facts& facts) {
  const JsonDocument leader = parse_json_body(results[kLeader]);
  facts.responsive = leader.root().is_text();
  facts.leader = raft_address(leader.root());
  const JsonDocument self = parse_json_body(results[kSelf]);
  if (self.root().is_object()) facts.loaded_revision = self.root()["Meta"][kRevisionKey].text();
  facts.has_other_tokens = is_denied(results[kSelf]);
  const JsonDocument members = parse_json_body(results[kMembers]);
  for (const JsonView& member : members.root().elements()) {
    const auto status = member["Status"].number();
    if (status == kAlive) facts.nodes_alive.push_back(member["Addr"].text());
    if (status == kFailed) facts.failed_names.push_back(member["Name"].text());
    if (member["Tags"]["role"].text() != "consul") continue;
    if (status == kAlive) facts.servers_alive.push_back(member["Addr"].text());
    if (status == kFailed) facts.servers_failed.push_back(member["Addr"].text());
  }
  const JsonDocument peers = parse_json_body(results[kRaftPeers]);
  for (const JsonView& peer : peers.root().elements())
    facts.raft_peers.push_back(raft_address(peer));
  std::erase(facts.raft_peers, "");
}

void read_cluster(std::span<const EffectResult> results, Facts& facts) {
  const JsonDocument raft = parse_json_body(results[kRaftConfiguration]);
  for (const JsonView& server : raft.root()["Servers"].elements()) {
    if (server["Voter"].flag() == true) facts.voters.push_back(raft_address(server["Address"]));
  }
  std::erase(facts.voters, "");
  const JsonDocument node = parse_json_body(results[kCatalogNode]);
  facts.token_rejected = is_denied(results[kCatalogNode]);
  facts.in_catalog = node.root().is_object();
  for (std::size_t i = 0; i < kServiceIds.size(); ++i) {
    const auto local = http_body(results[kFirstService + i]);
    if (local && !*local && node.root()["Services"][kServiceIds.at(i)].exists())
      facts.stale_services.emplace_back(kServiceIds.at(i));
  }
  facts.acl = read_acl(results.subspan(kFirstAclProbe));
}

}  // namespace

std::vector<Effect> probes(const protocol::ConsulSpec& spec) {
  const std::string name(kContainer);
  const std::string data(kDataDirectory);
  const Secret recovery_token = protocol::consul_recovery_token(spec.acl.node_token);
  return {ReadFile{.path = std::string(kConfigPath)},
          ReadFile{.path = std::string(kQuorumRecoveryPath)},
          ReadFile{.path = "/etc/resolv.conf"},
          tls::read_revision(protocol::TrustDomain::Consul),
          ReadFile{.path = kTokenPath},
          ReadFile{.path = kAppliedKeysPath},
          ReadFile{.path = kKeyringPaths[0]},
          ReadFile{.path = kKeyringPaths[1]},
          ReadFile{.path = data + "/node-id"},
          ReadFile{.path = std::string(kPeersPath)},
          ListDirectory{.path = data},
          docker::inspect_container(name),
          docker::get_logs(name, kExitLogLines),
          get({}, "/v1/status/leader"),
          get(recovery_token, "/v1/agent/self"),
          get(recovery_token, "/v1/agent/members"),
          get({}, "/v1/status/peers")};
}

std::vector<Effect> follow_up_probes(std::span<const EffectResult> results, const std::string& node,
                                     const protocol::ConsulSpec& spec) {
  if (raft_address(parse_json_body(results[kLeader]).root()).empty()) return {};
  std::vector<Effect> all{get({}, "/v1/operator/raft/configuration"),
                          get(spec.acl.node_token, "/v1/catalog/node/" + node)};
  for (const char* id : kServiceIds)
    all.emplace_back(get(spec.acl.node_token, std::string("/v1/agent/service/") + id));
  std::ranges::move(acl_probes(spec.acl), std::back_inserter(all));
  return all;
}

Result<Facts> read(std::span<const EffectResult> results) {
  Facts facts;
  RETURN_IF_ERROR(read_files(results, facts));
  ASSIGN_OR_RETURN(auto directory, as<DirectoryListing>(results[kDataListing]));
  const auto names = directory.names.value_or(std::vector<std::string>{});
  facts.has_id = contains(names, "node-id");
  facts.has_raft_state = contains(names, "raft");
  facts.has_server_metadata = contains(names, kServerMetadataName);
  ASSIGN_OR_RETURN(facts.container, docker::read_container(results[kInspection]));
  if (auto log = docker::read_log(results[kLog]); log) facts.log = std::move(*log);
  read_local_agent(results, facts);
  if (!facts.leader.empty()) read_cluster(results, facts);
  return facts;
}

Result<std::vector<std::string>> read_catalog(const EffectResult& result) {
  const JsonDocument nodes = parse_json_body(result);
  if (!nodes.root().is_array()) {
    return Error{Code::Unavailable, "cannot read Consul's catalog"};
  }
  std::vector<std::string> addresses;
  for (const JsonView& node : nodes.root().elements()) addresses.push_back(node["Address"].text());
  return addresses;
}

}  // namespace skep::agent::consul
