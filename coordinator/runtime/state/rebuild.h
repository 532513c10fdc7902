// Rebuilds a lost ledger from the nodes. Each agent stores the cluster ID, term, epoch and its last
// spec, which is enough to keep managing the cluster. Contradictions are left to the operator.

#pragma once

#include <vector>

#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/runtime/state/node_snapshot.h"
#include "coordinator/runtime/state/state_file.h"

namespace skep::coordinator {

/// Returns a state with the highest term in `snapshots`. Fails with Code::NotFound if no node is
/// enrolled. Fails with Code::Refused if the nodes disagree about the cluster ID or state UUID, if
/// `config` names another cluster, or if no node has a spec.
Result<StateFile> rebuild_state(const Config& config, const std::vector<NodeSnapshot>& snapshots,
                                Utc now);

/// Returns the nodes that the newest spec lists but `config` does not.
std::vector<NodeId> unlisted_peers(const Config& config,
                                   const std::vector<NodeSnapshot>& snapshots);

}  // namespace skep::coordinator
