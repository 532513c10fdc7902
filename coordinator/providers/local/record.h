// Records: what is remembered of the ground and of each machine, as JSON in the state folder.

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
  std::string state_directory;    // the state folder that the machines were made from
  std::string machine_kind;    // "container" or "vm": all machines of a cluster are alike
  std::string subnet;  // "10.77.3.0/24"
  std::uint16_t package_server_port = 0;
  std::uint16_t registry_port = 0;
  std::uint16_t multicast_port = 0;           // of the multicast group (vm)
  std::map<NodeId, std::uint32_t> host_numbers;  // last byte of each node's address; never given twice
  bool operator==(const EnvironmentRecord&) const = default;
};

/// `machines/NODE/machine.json`: written when the machine is born whole.
struct MachineRecord {
  NodeId node;
  std::string base_image;      // what it stands on: resolved once, at birth
  std::string host_key;  // "ssh-ed25519 AAAA..."
  std::string loop_device;      // container: "/dev/loop3"; given anew at each start
  std::uint16_t ssh_port = 22;
  bool operator==(const MachineRecord&) const = default;
};

std::string encode_environment(const EnvironmentRecord& environment);
std::string encode_machine(const MachineRecord& machine);

/// These fail with Reason::LocalFormatUnsupported for a record of another format version, and with
/// Code::Corrupt if a key is missing or has an invalid value.
Result<EnvironmentRecord> decode_environment(std::string_view text);
Result<MachineRecord> decode_machine(std::string_view text);

/// Where everything lies under the state folder.
struct StatePaths {
  std::string state;  // absolute: it stands in the arguments of what is started

  std::string local() const { return state + "/local"; }
  std::string environment() const { return local() + "/environment.json"; }
  std::string keys() const { return state + "/keys"; }
  std::string ssh_key() const { return keys() + "/id_ed25519"; }
  std::string machines() const { return state + "/machines"; }
  std::string machine(const NodeId& node) const { return machines() + "/" + node.value; }
  std::string record(const NodeId& node) const { return machine(node) + "/machine.json"; }
};

/// Nothing where there is none.  Code::Refused: the folder is a copy of the one that its machines
/// stand in; what is done to them here would be done to those.
Result<std::optional<EnvironmentRecord>> load_environment(const StatePaths& paths);
Result<std::optional<MachineRecord>> load_machine(const StatePaths& paths, const NodeId& node);
Result<void> save_environment(const StatePaths& paths, const EnvironmentRecord& environment);
Result<void> save_machine(const StatePaths& paths, const MachineRecord& machine);

}  // namespace skep::coordinator::local
