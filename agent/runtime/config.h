// The agent's configuration file, /etc/skep/agent.conf, and the paths of its other files.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/ids.h"
#include "common/result.h"
#include "protocol/encoding/state_file.h"
#include "protocol/report/witness.h"

namespace skep::agent {

/// The node's identity, and how it reaches the coordinator.
struct Config {
  NodeId node;
  ClusterId cluster;
  std::string endpoint;         // "tcp://10.77.0.1:7411", or "ipc:///run/skep/relay.sock"
  std::string coordinator_key;  // The coordinator's public CURVE key: 40 characters of Z85.
  bool operator==(const Config&) const = default;
};

/// Returns the text of agent.conf, with one `key=value` per line.
std::string format_config(const Config& config);

/// The inverse of format_config(). Fails with Code::Invalid and a message that lists every error.
Result<Config> parse_config(std::string_view text);

/// The agent's files. `root` is a path prefix that only tests set.
struct Paths {
  std::string root;
  std::string config() const { return root + "/etc/skep/agent.conf"; }
  std::string public_key() const { return root + "/etc/skep/keys/curve.public"; }
  std::string secret_key() const { return root + "/etc/skep/keys/curve.secret"; }
  std::string state() const { return root + protocol::kStatePath; }
  std::string spec() const { return root + protocol::kSpecPath; }
  std::string applied_spec() const { return root + "/var/lib/skep/applied-spec"; }
  std::string unit() const { return root + "/etc/systemd/system/skep-agent.service"; }
  std::string relay() const { return root + "/run/skep/relay.sock"; }
  std::string presence() const { return root + "/run/skep/presence"; }
  std::string state_copy() const { return root + protocol::kStateCopyPath; }
};

/// Reads the state file, or returns nullopt on a new node. Fails with Reason::NodeStateUnsupported
/// if the node has files of Skep 0.1.
Result<std::optional<std::string>> read_state_file(const Paths& paths);

}  // namespace skep::agent
