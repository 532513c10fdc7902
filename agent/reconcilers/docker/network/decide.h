// Decides the next step toward an overlay network on which a peer is reachable.

#pragma once

#include <string>
#include <vector>

#include "agent/reconcilers/docker/network/facts.h"
#include "agent/reconcilers/reconciler.h"
#include "common/result.h"
#include "common/time.h"
#include "protocol/spec/docker.h"

namespace skep::agent::network {

/// How long no peer may be reachable before Docker is restarted. Peers normally start their probe
/// containers within a minute of each other, and connect within seconds.
inline constexpr Duration kOverlayTimeout{120'000};

/// Returns whether two CIDR subnets overlap. Returns false if either is invalid.
bool overlap(const std::string& first, const std::string& second);

/// Returns whether this node is to create the network, but a cluster store has kept one with other
/// settings since before `skep down`.
bool is_outdated(const Facts& facts, const Desired& desired);

/// Returns the next step toward the network itself, without the probe container.
Result<Decision> ensure_network(const Facts& facts, const Desired& desired);

/// Returns the next step. Refuses with Reason::SubnetOverlap or Reason::NetworkNameConflict if
/// another network has the subnet or the name.
Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::network
