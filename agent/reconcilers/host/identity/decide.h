// What is missing until the host has its name and knows its peers by theirs.

#pragma once

#include <string>
#include <vector>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/identity/facts.h"
#include "protocol/node_spec.h"

namespace skep::agent::identity {

struct Desired {
  std::string name;
  std::vector<protocol::Peer> peers;
};

/// /etc/hosts with our block, and with the node's name off every loopback line: a
/// name that means 127.0.1.1 makes a server bind or advertise what no peer reaches.
std::string desired_hosts(const std::string& hosts, const Desired& desired);

Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::identity
