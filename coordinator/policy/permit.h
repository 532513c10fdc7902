// Permit: leave to begin disruptive effects on a serving node; one a cluster at a time.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/time.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Who asks for so long after it heard of its permit does not take it.
inline constexpr Duration kUnusedPermitTimeout{30'000};

/// It waits for one, and says in which room.
const ReconcilerStatus* permit_requester(const NodeState& node);

/// Its engine hangs beside a member that serves, and no permit has come for long: the steps after
/// which it needs none, each as "command|why".  Empty: it is not so.
std::vector<std::string> manual_stop_commands(const NodeState& node, Tick now);

/// Of a node that asks for one: "sw2 to serve".  Empty: for nothing.
std::string describe_permit_obstacle(const PolicyInput& input, const NodeState& node);
/// The node that may have one now; null: nobody.  All others must serve.
const NodeState* next_permit_holder(const PolicyInput& input);

/// The holder serves, and asks for nothing: its permit is taken back.
bool has_finished_with_permit(const PolicyInput& input, const NodeState& holder);
/// An older copy of the ledger gave its number before: the holder takes none twice, and asks on.
bool is_permit_stale(const PolicyInput& input, const NodeState& holder);
/// That is written; whether the holder has heard of it is another matter.
bool is_permit_revoked(const ClusterState& state, const NodeId& holder);
/// Only then may another have one, whatever its lifetime said.
bool has_acked_revocation(const NodeState& holder);

/// What this node's next Assign carries.
std::optional<protocol::Permit> permit_for(const ClusterState& state, const NodeId& node);

}  // namespace skep::coordinator
