// The local provider's persistent state, stored as JSON files in the state directory.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/ids.h"
#include "common/result.h"

namespace skep::coordinator::local {

/// `local/environment.json`: what all machines of the cluster share.
struct EnvironmentRecord {
  ClusterId cluster;
  std::string state_directory;  // Where the machines were created; used to detect a copy.
  std::string machine_kind;     // "container" or "vm".
  std::string subnet;           // Such as "10.77.3.0/24".
  std::uint16_t package_server_port = 0;
  std::uint16_t backup_server_port = 0;
  std::uint16_t multicast_port = 0;  // VMs only.
  /// The last byte of each node's address. A number is never given to another node.
  std::map<NodeId, std::uint32_t> host_numbers;
  bool operator==(const EnvironmentRecord&) const = default;
};

/// `machines/NODE/machine.json`: first written when all of the machine's files exist.
struct MachineRecord {
  NodeId node;
  std::string base_image;   // The image's path, with symlinks resolved at creation.
  std::string host_key;     // Such as "ssh-ed25519 AAAA...".
  std::string loop_device;  // Containers only. Assigned at each start.
  std::uint16_t ssh_port = 22;
  bool operator==(const MachineRecord&) const = default;
};

std::string encode_environment(const EnvironmentRecord& environment);
std::string encode_machine(const MachineRecord& machine);

/// These fail with Reason::LocalFormatUnsupported for a record of another format version, and with
/// Code::Corrupt if a key is missing or has an invalid value.
Result<EnvironmentRecord> decode_environment(std::string_view text);
Result<MachineRecord> decode_machine(std::string_view text);

/// The local provider's paths in the state directory.
struct StatePaths {
  std::string state;  // Must be absolute, because it appears in process arguments.

  std::string local() const { return state + "/local"; }
  std::string environment() const { return local() + "/environment.json"; }
  std::string keys() const { return state + "/keys"; }
  std::string ssh_key() const { return keys() + "/id_ed25519"; }
  std::string machines() const { return state + "/machines"; }
  std::string machine(const NodeId& node) const { return machines() + "/" + node.value; }
  std::string record(const NodeId& node) const { return machine(node) + "/machine.json"; }
};

/// The load functions return nullopt if there is no record. load_environment() fails with
/// Reason::StateDirectoryCopied in a copied directory, where commands would affect the original's
/// machines.
Result<std::optional<EnvironmentRecord>> load_environment(const StatePaths& paths);
Result<std::optional<MachineRecord>> load_machine(const StatePaths& paths, const NodeId& node);
Result<void> save_environment(const StatePaths& paths, const EnvironmentRecord& environment);
Result<void> save_machine(const StatePaths& paths, const MachineRecord& machine);

}  // namespace skep::coordinator::local
