// Decides whether to create, join, repair or leave the swarm.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/reconcilers/docker/swarm/facts.h"
#include "agent/reconcilers/reconciler.h"
#include "common/result.h"
#include "protocol/spec/docker.h"

namespace skep::agent::swarm {

struct Desired {
  std::string node;
  std::string address;  // The private address, for both control and data traffic.
  bool manager = true;
  /// Whether each node should be a manager, by private address.
  std::map<std::string, bool> managers;
  std::vector<std::string> removed;  // Names of machines that were removed from the cluster.
  std::string member;                // The name of the MariaDB container.
  protocol::SwarmSpec swarm;
  bool down = false;
  bool leave = false;                  // With `down`: the swarm continues without this node.
  std::vector<std::string> subnets{};  // The cluster's private and overlay subnets.
};

/// Returns the next step. Refuses if Docker is in another swarm, advertises the wrong address, is
/// locked, or has no swarm state to recover quorum from.
Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::swarm
