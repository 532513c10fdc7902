// The steps by which a node gives up its vote in Consul or leaves the cluster.

#pragma once

#include <optional>

#include "agent/reconcilers/consul/decide.h"

namespace skep::agent::consul {

/// Returns the next step in removing this server from Raft, or nullopt once it may stop being a
/// server. Otherwise it would still count toward quorum, and the other of two voters could never be
/// elected again.
std::optional<Decision> leave_raft(const Facts& facts, const Desired& desired);

/// Returns the next step in leaving a cluster that continues, or nullopt once the container may be
/// removed.
std::optional<Decision> leave_cluster(const Facts& facts, const Desired& desired);

/// Forgets a removed machine that did not leave by itself. Consul would keep it for three days.
std::optional<Change> forget_removed_node(const Facts& facts, const Desired& desired);

/// Removes a service from the catalog that the node no longer has. Consul 1.8 does that only with
/// the token that registered the service, and forgets that token when it restarts.
std::optional<Change> forget_stale_service(const Facts& facts, const Desired& desired);

/// Returns what a node does if it stays without a leader or a vote although it reaches a server.
/// Autopilot forces a failed server to leave. If that one returns at the same moment, the leader
/// can list it as "leaving" for good, and never adds it to Raft again (1.8.7). A new join clears
/// that.
std::optional<TimeoutAction> announce_return(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::consul
