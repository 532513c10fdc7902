// Decides whether `skep recover` is safe, and whether a node that it excluded may rejoin.

#pragma once

#include <string>

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Opens if the requested recovery is safe: no member may be serving, every missing node is known
/// to be off, and all others are online, unpaused and in skep.yaml.
Gate gate_recovery(const PolicyInput& input);

/// Returns the `skep recover` command that excludes `nodes`, which are separated by spaces.
std::string recover_command(ProviderCapabilities provider, const std::string& nodes);

/// Keeps an excluded node from joining until its position is known. Refuses with
/// Reason::ExcludedNodeAhead if it has transactions that the cluster lacks.
Gate gate_excluded(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
