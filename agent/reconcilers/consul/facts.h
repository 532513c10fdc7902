// What stands of Consul: its configuration, its container, and what it says of the quorum.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/docker.h"
#include "agent/effects/results.h"
#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/quorum_recovery.h"
#include "common/result.h"

namespace skep::agent::consul {

constexpr std::string_view kContainer = "consul";
constexpr std::string_view kConfigDirectory = "/etc/skep/consul";
constexpr std::string_view kConfigPath = "/etc/skep/consul/consul.json";
constexpr std::string_view kDataDirectory = kConsulDataPath;
constexpr std::string_view kPeersPath = "/var/lib/skep/consul/raft/peers.json";
constexpr std::string_view kQuorumRecoveryPath = "/var/lib/skep/consul.quorum-recovery";

struct Facts {
  std::optional<std::string> config;
  bool has_data_directory = false;
  bool has_id = false;  // it holds Consul's node-id
  bool has_raft_state = false;    // and the state of a server
  std::string node_id;  // Consul's own, which the raft knows it by
  std::string peers;    // raft/peers.json: read, and removed, when Consul starts
  QuorumRecovery quorum_recovery;
  std::optional<docker::Container> container;
  std::vector<std::string> log;
  // The rest is empty while Consul does not answer.
  bool responsive = false;
  std::string leader;                       // "10.77.0.11:8300"
  std::vector<std::string> servers_alive;   // addresses, as the gossip says
  std::vector<std::string> servers_failed;  // and not taken off since
  std::vector<std::string> voters;          // "10.77.0.11:8300", as the raft says
};

std::vector<Effect> probes();
/// Only a server that is to go on alone needs more.
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results, const protocol::QuorumRecoverySpec& recovery);
Result<Facts> read(std::span<const EffectResult> results);

/// GET /v1/catalog/nodes: the addresses that the leader's catalogue holds.
Result<std::vector<std::string>> read_catalog(const EffectResult& result);

}  // namespace skep::agent::consul
