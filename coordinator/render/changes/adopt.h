// Shows what `skep state adopt`, which takes over a cluster whose .skep directory was lost, found
// on the nodes and what it is about to do. Pure.

#pragma once

#include <string>
#include <vector>

#include "coordinator/render/text.h"
#include "coordinator/state/node_snapshot.h"

namespace skep::coordinator {

/// Describes each node from `snapshots`, the state that was read from the nodes.
/// `unlisted` holds the cluster's nodes that are not in skep.yaml.
std::string adopt_text(const std::string& cluster, const std::vector<NodeSnapshot>& snapshots,
                       const std::vector<NodeId>& unlisted, const Style& style);

}  // namespace skep::coordinator
