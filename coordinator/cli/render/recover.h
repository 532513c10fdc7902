// Shows each node's Galera position and what `skep recover` would do with the node. Pure.

#pragma once

#include <string>
#include <vector>

#include "common/json.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// `missing` holds the nodes to exclude.
std::string recover_table(const View& view, const std::vector<NodeId>& missing, const Style& style);

/// `done` is true if the recovery succeeded and `view` is its result.
Json recover_json(const View& view, const std::vector<NodeId>& missing, bool done, int exit_code);

}  // namespace skep::coordinator
