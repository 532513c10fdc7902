// Decides whether the peers are reachable and the cluster's ports are available on this host.

#pragma once

#include <string>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/connectivity/facts.h"
#include "common/result.h"

namespace skep::agent::connectivity {

struct Desired {
  std::string address;               // This node's private address.
  std::uint16_t client_port = 3306;  // 0 if it is not published.
  /// Whether the cluster has already been formed. If so, one reachable peer is enough to join it.
  bool cluster_exists = false;
  protocol::SwarmKind swarm{};
};

/// Waits while peers are unreachable. Fails with Reason::PortInUse if another program listens on a
/// required port. Never returns a change.
Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::connectivity
