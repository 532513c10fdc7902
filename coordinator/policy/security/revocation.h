// Replaces the Consul tokens after a machine has been removed. A Consul server knows all of them.
//
// This is not a step of the removal, which must be able to finish while another node is down. The
// tokens go through the phases of rotation.h whenever no operation is running.

#pragma once

#include <optional>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// Returns the change that makes all existing tokens due for revocation.
FactUpdate mark_tokens_exposed(const ClusterState& state);

/// Returns whether a removed machine may know a token that still works.
bool has_exposed_tokens(const ClusterState& state);

/// Moves exposed tokens to their next phase, once all nodes have completed the current one.
std::optional<Decision> plan_revocation(const PolicyInput& input);

/// Returns whether a revocation is making progress, so that a command should wait for its end.
bool is_revocation_progressing(const PolicyInput& input);

}  // namespace skep::coordinator
