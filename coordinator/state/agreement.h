// Compares what the nodes have stored, so that no stale or compromised node decides an adoption.
//
// Neither the newest spec nor a majority can settle a difference: any node can claim to be the
// newest, and after a recovery from a sole survivor, the majority is stale. The operator decides.

#pragma once

#include <vector>

#include "common/result.h"
#include "coordinator/state/node_snapshot.h"

namespace skep::coordinator {

/// Returns a snapshot that stands for the whole cluster. It has a spec with all shared secrets, and
/// the highest generation and seqno. Fails with Reason::NoStoredSpec if no node has such a spec,
/// and with Reason::NodesDisagree, listing the differences, unless all nodes agree.
///
/// If `trusted` names a node, its snapshot counts instead. That is refused if another node knows of
/// a later recovery or takeover, or has yet to be upgraded.
Result<NodeSnapshot> agreed_snapshot(const std::vector<NodeSnapshot>& snapshots,
                                     const NodeId& trusted = {});

}  // namespace skep::coordinator
