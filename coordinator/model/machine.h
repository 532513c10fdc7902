// Machines and their shared environment, as a provider describes them.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/ids.h"

namespace skep::coordinator {

/// Of a machine that nobody here makes or starts: whether it runs is what ssh says.
inline constexpr const char* kHostKind = "host";

/// How to get into a machine, and how it knows its peers.
struct Machine {
  NodeId node;
  std::string kind;  // "container", "vm", "host"
  bool running = false;
  bool may_run = false;  // it is not seen to run, and not known to be off: it is paused, say
  std::string ssh_address;
  std::uint16_t ssh_port = 22;
  std::string ssh_user = "root";
  std::string ssh_key;   // path of the private key
  std::string host_key;  // "ssh-ed25519 AAAA…", pinned; empty: pinned at the first use
  std::string private_address;
  std::string message;    // what is being done to it now, or what is wrong
  std::string console;  // the last line that it printed there; empty where nobody reads it
};

/// What all machines of this cluster share; known before the first of them exists.
struct ProviderEnvironment {
  std::string private_subnet;
  std::string
      listen;  // where the coordinator binds for agents: "10.77.0.1"; empty: relay through ssh
  std::string dial;  // what agents dial to reach that, which is not the same for a vm: "10.0.2.2"
  std::vector<std::string>
      apt_lines;         // of the depot: lines of sources.list; empty: the node's own sources
  std::string registry;  // "10.77.0.1:5000"; empty: images are named as in the YAML
};

}  // namespace skep::coordinator
