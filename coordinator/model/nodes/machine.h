// Machines and their shared environment, as a provider describes them.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/ids.h"
#include "coordinator/config/jump_host.h"

namespace skep::coordinator {

/// The Machine::kind of an existing host. Skep cannot query or control its power.
inline constexpr const char* kHostKind = "host";

/// A node's machine and how to reach it.
struct Machine {
  NodeId node;
  std::string kind;  // "container", "vm", "host"
  bool running = false;
  bool may_run = false;  // Neither running nor known to be off; for example, suspended.
  std::string ssh_address;
  std::uint16_t ssh_port = 22;
  std::string ssh_user = "root";
  std::string ssh_key;   // The path of the private key.
  std::string host_key;  // "ssh-ed25519 AAAA...". If empty, it is pinned on first use.
  std::string private_address;
  std::string message;  // The provider's current activity or error.
  std::string console;  // The last line on its console, if the provider can read it.
  /// Tells this machine from others that had or will have its name. Empty if not known yet.
  std::string id{};
  bool missing = false;  // It was bought, but the provider's account does not have it.
  std::optional<JumpHost> jump_host{};  // If set, `ssh_address` is reached through it.
};

/// What all machines of a cluster share. It is known before any of them exists.
struct ProviderEnvironment {
  /// The nodes' private network, in CIDR notation.
  std::string private_subnet;
  /// The address that the coordinator binds. If empty, agents are relayed over SSH.
  std::string listen;
  /// The address that agents connect to. It differs from `listen` for VMs behind NAT.
  std::string dial;
  /// The default of engine.repository for Enterprise Linux nodes. May be empty.
  std::string el_repository;
  /// The default of backup.repository. Empty unless the provider runs a repository server.
  std::string backup_repository{};
};

}  // namespace skep::coordinator
