// The parts of a node spec that configure Docker: engine, swarm and overlay network.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/secret.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/spec/quorum_recovery.h"

namespace skep::protocol {

struct EngineSpec {
  std::string log_max_size = "10m";
  std::uint32_t log_max_file = 10;
  std::vector<std::string> labels;               // "dc=tor01"
  std::vector<std::string> insecure_registries;  // Registries without TLS: "10.77.0.1:5000".
  std::vector<std::string> images;               // Images to load or pull in advance.
  /// Further keys of daemon.json (daemon_keys.h). Each value is JSON text.
  std::map<std::string, std::string> settings{};
  bool operator==(const EngineSpec&) const = default;
};

/// Native is Docker's swarm mode. In a classic swarm, the engines share their state through Consul.
enum class SwarmKind : std::uint8_t { Native, Classic };

constexpr EnumNames<2> enum_names(SwarmKind) {
  return {"native", "classic"};
}

enum class SwarmAction : std::uint8_t { Wait, Init, Join };

constexpr EnumNames<3> enum_names(SwarmAction) {
  return {"wait", "init", "join"};
}

struct SwarmSpec {
  SwarmKind kind = SwarmKind::Native;  // A classic swarm has no action, tokens or Raft group.
  /// Whether the node creates the swarm, joins it or waits. Exactly one node gets Init, and only
  /// after the coordinator has recorded that choice.
  SwarmAction action = SwarmAction::Wait;
  std::string cluster;                // The swarm's id, or empty until it is known.
  Secret join_token;                  // Set for Join, until the node has joined.
  std::vector<std::string> managers;  // The addresses to join: "10.77.0.11:2377".
  QuorumRecoverySpec quorum_recovery;
  /// When these increase, a manager replaces the join tokens or the swarm's root CA.
  std::uint64_t token_version = 0;
  std::uint64_t ca_version = 0;
  bool may_reset = false;  // The others have a leader, so damaged state may be set aside.
  bool operator==(const SwarmSpec&) const = default;
};

inline constexpr std::uint32_t kEthernetMtu = 1500;

struct NetworkSpec {
  std::string name = "mariadb";
  std::string subnet;   // "10.78.0.0/24"
  bool create = false;  // This node creates the network. True on exactly one node.
  /// The image of the container that tests connectivity over the network.
  std::string probe_image;
  /// With `create`: the MTU between the hosts, in bytes. Docker subtracts the VXLAN header from it.
  std::uint32_t mtu = kEthernetMtu;
  bool operator==(const NetworkSpec&) const = default;
};

}  // namespace skep::protocol
