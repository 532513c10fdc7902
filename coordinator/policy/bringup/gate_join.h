// Decides which nodes may start MariaDB. New members join one at a time (galera.md 1.3).

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns the size of the data of a node that has a health sample. It is capped at the volume's
/// usage, because page compression creates sparse files that look larger.
Bytes data_size(const NodeState& node);

/// Returns whether the node has been Synced since the last bootstrap. It may then restart freely.
bool is_member(const ClusterState& state, const NodeId& node);

/// Returns whether the node was allowed to join. From then on it starts even if no member can send
/// it data, because Galera restores a failed cluster only when all of its last members are back.
bool is_join_allowed(const ClusterState& state, const NodeId& node);

/// Returns whether, with one more joiner, the joiners would outnumber the Synced members. They
/// could then form a Primary Component without data, and a returning member would overwrite its
/// own data with an SST from them (galera.md 2.4).
bool would_joiners_outvote(const PolicyInput& input);

/// Returns the node that is joining or should join next, or null.
const NodeState* next_joiner(const PolicyInput& input);

/// Returns whether the node may start MariaDB and so advance to the `serving` stage, or why not.
/// During a bootstrap, only the node that was chosen for it may start.
Gate gate_join(const PolicyInput& input, const NodeState& node);

/// Returns how long an SST of the present data takes at fact::kCopyRate, if both are known.
std::optional<Duration> estimate_copy_time(const PolicyInput& input);

}  // namespace skep::coordinator
