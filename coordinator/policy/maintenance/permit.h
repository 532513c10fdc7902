// The permit allows one node at a time to make a disruptive change, such as restarting MariaDB.
//
// It is granted, then revoked when the holder is serving again or cannot start, and then released
// when the holder acknowledges the revocation. Only a release frees it for another node; expiry
// does not.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/time.h"
#include "coordinator/model/policy_input.h"
#include "coordinator/policy/maintenance/preconditions.h"

namespace skep::coordinator {

/// If the holder is still asking for a permit this long after it was sent one, the coordinator
/// concludes that its agent has rejected the permit (see is_permit_stale()).
inline constexpr Duration kUnusedPermitTimeout{30'000};

/// Returns the node's earliest reconciler that is waiting for a permit, or null.
const ReconcilerStatus* permit_requester(const NodeState& node);

/// If the restart of a hung Docker daemon has waited longer than kFailureTimeout for a permit,
/// returns the commands that stop MariaDB by hand, after which none is needed. Otherwise empty.
std::vector<std::string> manual_stop_commands(const NodeState& node, Tick now);

/// Returns whether the node is serving according to a health sample that has just arrived.
bool is_known_serving(const PolicyInput& input, const NodeState& node);

/// Returns whether this run brings the cluster up, and has yet to replace the node's agent.
bool awaits_agent_upgrade(const PolicyInput& input, const NodeState& node);

/// Returns why the node's member might not come back, if that keeps it from getting its permit.
std::optional<RestartObstacle> find_permit_precondition(const PolicyInput& input,
                                                        const NodeState& node);

/// Returns why the node may not be disrupted now, or "" if it may. Operations use the same rule.
std::string describe_permit_obstacle(const PolicyInput& input, const NodeState& node);
/// Like describe_permit_obstacle(), but ignores who holds the permit.
std::string describe_disruption_obstacle(const PolicyInput& input, const NodeState& node);
/// Returns a node that can get the permit now, or null. The writer is the last to get it.
const NodeState* next_permit_holder(const PolicyInput& input);

/// Returns whether the holder is serving again and needs no further disruption.
bool has_finished_with_permit(const PolicyInput& input, const NodeState& holder);
/// Returns whether the holder's member is down, and keeps failing or refuses to start. Its permit
/// would only keep out the operation that repairs it. Revoking it is safe: a node that is not
/// serving needs no permit, and keeps every other node from getting one.
bool has_failed_with_permit(const NodeState& holder);
/// Returns whether the holder rejects the permit as already used. Permits are numbered, and numbers
/// repeat after an old copy of the ledger (the coordinator's database) was restored.
bool is_permit_stale(const PolicyInput& input, const NodeState& holder);
/// Returns whether the ledger has revoked the holder's permit. The holder may not know yet.
bool is_permit_revoked(const ClusterState& state, const NodeId& holder);
/// Returns whether the holder has accepted an Assign (the desired-state message) without a permit.
bool has_acked_revocation(const NodeState& holder);

/// Returns the permit to include in the node's next Assign, if any.
std::optional<protocol::Permit> permit_for(const ClusterState& state, const NodeId& node);

}  // namespace skep::coordinator
