// Shows what `skep adopt` found on the nodes and what it is about to do. Pure.

#pragma once

#include <string>
#include <vector>

#include "coordinator/cli/render/text.h"
#include "coordinator/runtime/state/node_snapshot.h"

namespace skep::coordinator {

/// `unlisted` holds the cluster's nodes that are not in skep.yaml.
std::string adopt_text(const std::string& cluster, const std::vector<NodeSnapshot>& snapshots,
                       const std::vector<NodeId>& unlisted, const Style& style);

}  // namespace skep::coordinator
