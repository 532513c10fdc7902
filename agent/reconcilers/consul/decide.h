// What is missing between Consul as it stands and a server or client of the wanted quorum.

#pragma once

#include <string>
#include <vector>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/consul/facts.h"
#include "common/result.h"
#include "protocol/consul_spec.h"

namespace skep::agent::consul {

struct Desired {
  std::string node;
  std::string address;  // private
  bool server = true;
  std::vector<std::string> others;   // addresses of the other servers, to join
  std::vector<std::string> servers;  // addresses of all, this one among them if it is one
  protocol::ConsulSpec consul;
  /// The cluster was seeded: a quorum that holds without a server is enough to go on.
  bool bootstrapped = false;
  bool down = false;

  // What follows from all that: complete().
  std::string config;  // the file; it holds the gossip key: mode 0640, never in a label
  docker::ContainerSpec container;
};

/// Writes file and container once for all looks at them.
Desired complete(Desired desired);

Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::consul
