// Conditions about which machines the cluster has, and where they are.

#pragma once

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Adds a condition for each zone whose loss would cost the quorum of Galera, Consul or the swarm.
/// Adds another while that holds only because Skep has taken a member out of service.
void check_zones(const PolicyInput& input, Conditions& conditions);

/// Adds the automatic replacements that are due or held, and the machines that they have kept.
void check_replacements(const PolicyInput& input, Conditions& conditions);

/// Adds a condition for as long as a standby does the service's work without having been promoted.
void check_standby(const ClusterState& state, Conditions& conditions);

}  // namespace skep::coordinator
