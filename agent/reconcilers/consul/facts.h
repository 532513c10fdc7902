// Observes Consul's files, container and Raft membership.

#pragma once

#include <array>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/consul.h"
#include "agent/clients/docker.h"
#include "agent/effects/effect.h"
#include "agent/effects/results.h"
#include "agent/reconcilers/consul/acl_facts.h"
#include "agent/reconcilers/shared/quorum_recovery.h"
#include "common/result.h"

namespace skep::agent::consul {

constexpr std::string_view kContainer = "consul";
constexpr std::string_view kConfigDirectory = "/etc/skep/consul";
constexpr std::string_view kConfigPath = "/etc/skep/consul/consul.json";
constexpr std::string_view kDataDirectory = kConsulDataPath;
constexpr std::string_view kPeersPath = "/var/lib/skep/consul/raft/peers.json";
constexpr std::string_view kServerMetadataName = "server_metadata.json";
/// Records the progress of rebuilding Consul after it lost the majority of its servers.
constexpr std::string_view kQuorumRecoveryPath = "/var/lib/skep/consul.quorum-recovery";

/// The management token on a server, and the node's token on a client.
constexpr const char* kTokenPath = "/etc/skep/consul/token";
/// The gossip keys of all nodes (LAN) and of the servers (WAN). Consul saves every change in them.
inline constexpr std::array kKeyringPaths{"/var/lib/skep/consul/serf/local.keyring",
                                          "/var/lib/skep/consul/serf/remote.keyring"};
/// A hash of the spec's gossip keys, written once Consul has them.
constexpr const char* kAppliedKeysPath = "/etc/skep/consul/applied-keys";
/// The node metadata that shows which certificate files the running Consul has loaded.
constexpr const char* kRevisionKey = "skep-tls-revision";

/// Gossip keys in base64, of which the first encrypts. Empty if the file is missing or malformed.
using Keyring = std::vector<std::string>;

struct Facts {
  std::string config;
  bool configured_as_server = false;  // According to `config`.
  bool has_id = false;                // The node-id file exists.
  bool has_raft_state = false;
  bool has_server_metadata = false;
  std::vector<std::string> name_servers;  // From the host's resolv.conf.
  std::string node_id;                    // The contents of Consul's node-id file.
  /// The contents of kPeersPath, which replaces Consul's list of voters at its next start.
  std::string peers;
  QuorumRecovery quorum_recovery;
  std::optional<docker::Container> container;
  std::vector<std::string> log;
  std::string tls_revision;         // Of the installed certificate files.
  Secret stored_token;              // From kTokenPath.
  std::array<Keyring, 2> keyrings;  // From kKeyringPaths.
  std::string applied_keys;         // From kAppliedKeysPath.
  /// The TLS revision of the running Consul. Nullopt if it does not respond or has other tokens.
  std::optional<std::string> loaded_revision;
  bool has_other_tokens = false;  // The running Consul has not loaded the spec's tokens.
  // The remaining fields are empty while Consul does not respond.
  bool responsive = false;
  std::string leader;                       // "10.77.0.11:8300"
  std::vector<std::string> servers_alive;   // IP addresses, according to gossip.
  std::vector<std::string> servers_failed;  // Failed, but not yet removed.
  std::vector<std::string> nodes_alive;     // IP addresses of servers and clients.
  std::vector<std::string> failed_names;    // Node names of servers and clients.
  std::vector<std::string> voters;          // Raft addresses: "10.77.0.11:8300". Needs a leader.
  std::vector<std::string> raft_peers;      // Includes non-voters, and needs no leader.
  // These need a leader.
  bool token_rejected = false;  // The cluster does not accept the node's token.
  bool in_catalog = false;
  std::vector<std::string> stale_services;  // IDs that the catalog has, but the node no longer.
  AclFacts acl;
};

std::vector<Effect> probes(const protocol::ConsulSpec& spec);
/// Returns the probes that need a leader. Without one, each would block for seconds.
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results, const std::string& node,
                                     const protocol::ConsulSpec& spec);
/// Parses the results of both sets of probes. Fails if a file or Docker could not be read.
/// Malformed parts of Consul's responses are ignored.
Result<Facts> read(std::span<const EffectResult> results);

/// Returns the node addresses in GET /v1/catalog/nodes, or Code::Unavailable.
Result<std::vector<std::string>> read_catalog(const EffectResult& result);

}  // namespace skep::agent::consul
