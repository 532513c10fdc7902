// Decides the next change to the host name, /etc/hosts and the login banner.

#pragma once

#include <string>
#include <vector>

#include "agent/reconcilers/host/identity/facts.h"
#include "agent/reconcilers/reconciler.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::identity {

struct Desired {
  std::string name;
  std::vector<protocol::Peer> peers;
  std::vector<std::string> motd{};
};

/// Removes node names from a line of /etc/hosts. Returns an empty string if no name is left.
std::string without_node_names(const std::string& line, const Desired& desired);

/// Returns `hosts` with all nodes in Skep's block and their names removed from other lines. A name
/// that resolves to 127.0.1.1 would make servers bind or advertise an address that no peer reaches.
std::string desired_hosts(const std::string& hosts, const Desired& desired);

Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::identity
