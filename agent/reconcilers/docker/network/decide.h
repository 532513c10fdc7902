// Decides the next step toward an overlay network on which a peer is reachable.

#pragma once

#include <string>
#include <vector>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/docker/network/facts.h"
#include "common/result.h"
#include "common/time.h"
#include "protocol/docker_spec.h"

namespace skep::agent::network {

/// How long no peer may be reachable before Docker is restarted. Peers normally start their probe
/// containers within a minute of each other, and connect within seconds.
inline constexpr Duration kOverlayTimeout{120'000};

struct Desired {
  std::string node;
  protocol::NetworkSpec network;
  std::string probe_address;
  std::vector<Target> targets;  // Empty in a single-node cluster.
  bool down = false;
};

/// Returns the address of the container that tests the overlay: MariaDB's `overlay_address` plus
/// 100 ("10.78.0.11" -> "10.78.0.111"). Returns "" if the address is invalid.
std::string probe_address(const std::string& overlay_address);

/// Returns whether two CIDR subnets overlap. Returns false if either is invalid.
bool overlap(const std::string& first, const std::string& second);

/// Returns the next step. Refuses with Reason::SubnetOverlap or Reason::NetworkNameConflict if
/// another network has the subnet or the name.
Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::network
