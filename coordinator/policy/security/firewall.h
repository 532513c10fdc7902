// What the nodes' firewalls must allow, and whether the agents have achieved that.

#pragma once

#include <optional>
#include <string>

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Without client.allow, the clients are `private_subnet`, which is empty until it is known.
protocol::FirewallSpec build_firewall_spec(const Config& config, const std::string& private_subnet);

/// Appends the subnets of the paired sites to the clients, in the order of fact::kPairedSites.
void admit_paired_sites(const ClusterState& state, protocol::FirewallSpec& firewall);

/// Returns why a node cannot update its rules, if it carries on regardless. Such a failure does not
/// lower its stage, so that it cannot hold up a recovery.
std::optional<Error> tolerated_firewall_failure(const NodeState& node);

}  // namespace skep::coordinator
