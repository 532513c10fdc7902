// The rules that all rotations share: which credentials a command covers, and when a node has
// completed a phase (model/ledger/credential.h). A cluster can stay in any phase indefinitely.

#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "coordinator/model/ledger/credential.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns the credentials of `scope` that go through phases. The swarm's credentials and the agent
/// keys have none.
std::vector<Credential> phased_credentials(RotationScope scope);

/// Returns whether the rotation ends with a rolling restart. A reload neither ends the connections
/// that an old certificate has authenticated, nor makes Galera forget a CA.
bool needs_rolling_restart(RotationScope scope);

/// Returns whether the operation that runs first is a rotation.
bool is_rotating(const ClusterState& state);

/// Returns whether a rotation of the credential has begun but not ended. A revocation
/// (revocation.h) does not count.
bool is_unsettled(const ClusterState& state, Credential kind);

/// Returns the smallest scope that covers all credentials that a rotation has left unsettled.
std::optional<RotationScope> unfinished_scope(const ClusterState& state);

/// Returns nullopt if the reconciler is ready for the spec that was last sent, and otherwise why it
/// is not. The reason is Reason::AwaitingCredentials unless the reconciler has reported another.
std::optional<Error> find_unapplied_spec(const NodeState& node, std::string_view reconciler);

/// A node whose running services may not yet use and accept the credentials that the ledger
/// selects.
struct LaggingNode {
  const NodeState* node = nullptr;
  Error error;  // As from find_unapplied_spec().
};

/// Returns nullopt if the next phase may be recorded. Prefers an offline node, because the others
/// may be waiting for it.
std::optional<LaggingNode> find_lagging_node(const PolicyInput& input);

}  // namespace skep::coordinator
