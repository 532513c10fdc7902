// Rebuilds a lost ledger (the coordinator's database) from the nodes, for `skep adopt`.
//
// Each agent stores enough to keep managing the cluster: the cluster ID, the term (a counter that
// rises when another ledger takes over), the epoch (the number of the latest Galera bootstrap
// attempt) and its last spec (desired state). Contradictions are left to the operator.

#pragma once

#include <vector>

#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/runtime/state/node_snapshot.h"
#include "coordinator/runtime/state/state_file.h"

namespace skep::coordinator {

/// Returns the rebuilt state, with the highest term in `snapshots`. Fails with Code::NotFound if no
/// node belongs to a cluster. Fails with Code::Refused if the nodes disagree about the cluster ID
/// or Galera's state UUID, if `config` names another cluster, or if no node has a spec.
Result<StateFile> rebuild_state(const Config& config, const std::vector<NodeSnapshot>& snapshots,
                                Utc now);

/// Returns the nodes that the newest spec lists but `config` does not.
std::vector<NodeId> unlisted_peers(const Config& config,
                                   const std::vector<NodeSnapshot>& snapshots);

}  // namespace skep::coordinator
