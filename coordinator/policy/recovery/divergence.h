// Detects members that have the same state UUID but different data under the same seqno. An
// incremental transfer between them would leave them silently inconsistent. There are two causes:
//
// - Galera can restore a Primary Component from a member that lags, if the members that continued
//   without it have all restarted. Those that are ahead then abort, although only they have all
//   acknowledged writes. We bootstrap from one of them, so the other branch must rejoin by SST.
// - A member that crashed during a schema change may or may not have applied it, and its seqno does
//   not show which (galera.md 2.7).

#pragma once

#include <span>
#include <string>
#include <vector>

#include "common/ids.h"
#include "coordinator/policy/bringup/positions.h"

namespace skep::coordinator {

struct Divergence {
  std::vector<NodeId> force_sst;       // These nodes must rejoin by SST (a full copy of the data).
  bool force_sst_on_excluded = false;  // Nodes left out of the recovery must also rejoin by SST.
  std::int64_t last_common = -1;       // The last seqno that the branches share, or -1.
  std::string conflict;                // A refusal message if both branches have client writes.
};

/// Returns how `nodes` diverge from the node that is about to bootstrap.
Divergence find_divergence(const RecoveredPosition& bootstrap_node,
                           std::span<const RecoveredPosition> nodes);

/// Returns whether the node was ever found to have diverged and has not rejoined since.
bool needs_forced_sst(const ClusterState& state, const NodeId& node);

}  // namespace skep::coordinator
