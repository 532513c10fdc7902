// Chooses the hosts to check, and the spec to check each against.

#pragma once

#include <vector>

#include "coordinator/model/nodes/check_target.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator::checks {

/// Returns whether `skep up` has yet to install the agent on the machine `node` of the roster.
bool is_new_host(const ClusterState& state, const NodeConfig& node);

/// Returns a target for each of `machines`, which must be in the roster and have private addresses.
std::vector<CheckTarget> make_targets(const PolicyInput& input,
                                      const ProviderEnvironment& environment,
                                      const std::vector<Machine>& machines);

/// Returns what to check before the agent is installed on `node`: its host, and one other machine
/// for the network tests if there is one. No machine waits for another to boot. Returns nothing if
/// the host is not new, or the request skips the checks.
std::vector<CheckTarget> targets_before_install(const PolicyInput& input,
                                                const ProviderEnvironment& environment,
                                                const NodeState& node);

}  // namespace skep::coordinator::checks
