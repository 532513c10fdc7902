// Shows what `skep adopt` found on the nodes and what it is about to do. Pure.

#pragma once

#include <string>
#include <vector>

#include "coordinator/cli/render/text.h"
#include "coordinator/runtime/state/node_snapshot.h"

namespace skep::coordinator {

std::string adopt_text(const std::string& cluster, const std::vector<Bequest>& bequests,
                       const std::vector<NodeId>& left, const Style& style);

}  // namespace skep::coordinator
