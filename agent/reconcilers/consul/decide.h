// Decides the next step toward a running Consul server or client that has a leader.

#pragma once

#include <string>
#include <vector>

#include "agent/reconcilers/consul/facts.h"
#include "agent/reconcilers/reconciler.h"
#include "common/result.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::consul {

struct Desired {
  std::string node;
  std::string address;  // The node's private address.
  bool server = true;
  std::vector<std::string> others;   // Addresses of the other servers, for retry_join.
  std::vector<std::string> servers;  // Addresses of all servers, possibly including this node.
  std::vector<std::string> removed;  // Names of machines that were removed from the cluster.
  protocol::ConsulSpec consul;
  /// Galera has been bootstrapped. From then on, a quorum is enough and servers may be missing.
  bool bootstrapped = false;
  /// Whether `skep down` is tearing the node down.
  bool down = false;
  bool leave = false;                       // With `down`: the cluster continues without this node.
  std::vector<protocol::Peer> peers{};      // All nodes, each of which runs Consul.
  std::vector<std::string> name_servers{};  // The host's, which are the default recursors.
  bool tls = false;
  std::string tls_revision{};  // Of the installed certificate files.
  bool assigned = false;       // The coordinator has sent this spec since the agent started.

  // Filled in by complete().
  std::string config;  // The contents of consul.json, including its secrets.
  docker::ContainerSpec container;
};

/// Returns the next step. Except for teardown, `desired` must come from complete().
Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::consul
