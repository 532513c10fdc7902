// The contents of skep.yaml with all defaults filled in. See skep.yaml(5) for each setting.

#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/units.h"
#include "coordinator/config/softlayer.h"
#include "protocol/node_spec.h"

namespace skep::coordinator {

enum class ProviderKind : std::uint8_t { Local, Hosts, SoftLayer };
/// Whether a cluster that has no Primary Component (no group of Galera members with a quorum)
/// recovers by itself or waits for `skep recover`.
enum class RecoveryMode : std::uint8_t { Automatic, Manual };
/// What the local provider runs each node in.
enum class MachineKind : std::uint8_t { Automatic, Vm, Container };

/// One entry of `nodes`. The addresses and SSH settings apply only to the hosts provider.
struct NodeConfig {
  NodeId name;
  std::string address;          // The IP address or DNS name for SSH.
  std::string private_address;  // The address in network.private.
  std::string user = "root";
  std::uint16_t port = 22;
  std::string key;   // The path of the SSH private key.
  std::string disk;  // Such as "/dev/vdb". If empty, the only empty disk is used.
  int line = 0;      // The node's line in skep.yaml, for messages.
  GuestShape guest;  // The virtual server to order. SoftLayer only.
};

struct LocalConfig {
  MachineKind machines = MachineKind::Automatic;
  Bytes memory = mib(1536);  // VMs only.
  std::uint32_t cores = 2;   // VMs only.
  Bytes disk = gib(8);       // The size of the data disk.
  std::string subnet;        // If empty, a free subnet is chosen.
};

/// Alerts and metrics of `skep serve`. An empty value disables that output.
struct WatchConfig {
  std::string webhook;
  std::vector<std::string> command;
  std::string metrics = "127.0.0.1:9641";

  bool operator==(const WatchConfig&) const = default;
};

struct Config {
  std::string path;  // The path of skep.yaml.
  std::string cluster;
  ProviderKind provider = ProviderKind::Local;
  LocalConfig local;
  SoftLayerConfig softlayer;
  std::vector<NodeConfig> nodes;
  WatchConfig watch;

  std::string private_subnet;  // network.private
  std::string overlay_subnet = "10.78.0.0/24";
  protocol::DiskSpec disk;
  protocol::ResolvSpec resolv;
  protocol::EngineSpec engine;
  protocol::ConsulSpec consul;
  protocol::GaleraSpec galera;
  /// Whether agents only report drift (changes made to a node outside Skep) instead of undoing it.
  bool report_drift = false;
  /// The image of the container that tests Docker's overlay network from each node.
  std::string probe_image;
  RecoveryMode recover = RecoveryMode::Automatic;
};

/// An error or warning about skep.yaml, printed as "FILE:LINE:COLUMN: KEY: MESSAGE".
struct Diagnostic {
  int line = 0;
  int column = 0;
  std::string key;
  std::string message;
};

struct ParsedConfig {
  Config config;
  std::vector<Diagnostic> errors;    // In file order. `config` is usable only if this is empty.
  std::vector<Diagnostic> warnings;  // Allowed but risky, such as an even number of nodes.
};

/// Parses and validates `text`, collecting all errors. `path` is stored in the result but not read.
ParsedConfig parse_config(const std::string& path, const std::string& text);

/// Returns the path of skep.yaml in `directory` or its nearest ancestor, or "" if there is none.
std::string find_config(const std::string& directory);

/// Returns the provider's name as written in skep.yaml.
constexpr const char* to_string(ProviderKind provider) {
  constexpr std::array kNames{"local", "hosts", "softlayer"};
  return kNames[static_cast<std::size_t>(provider)];
}

/// Returns the commented skep.yaml that `skep init` writes.
std::string starter_config(ProviderKind provider, const std::string& cluster);

}  // namespace skep::coordinator
