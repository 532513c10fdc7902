// Reconstructs a lost ledger (the coordinator's database) from the nodes, for `skep state adopt`.
//
// Each agent stores enough to keep managing the cluster: the cluster ID, the term (a counter that
// rises when another ledger takes over), the epoch (the number of the latest Galera bootstrap
// attempt) and its last spec (desired state). Contradictions are left to the operator.

#pragma once

#include <vector>

#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/state/node_snapshot.h"
#include "coordinator/state/state_file.h"

namespace skep::coordinator {

/// Returns the state. Nodes of the cluster that `config` omits get fact::kNotAdopted.
///
/// Fails with Code::NotFound if no node belongs to a cluster, and with Code::Refused if `config`
/// describes another one. Also fails like agreed_snapshot(), which explains `trusted`, and like
/// adopt_credentials().
Result<StateFile> reconstruct_state(const Config& config,
                                    const std::vector<NodeSnapshot>& snapshots, Utc now,
                                    const NodeId& trusted = {});

}  // namespace skep::coordinator
