// NodeDocument: what every command that answers with nodes says of each.

#pragma once

#include "common/json.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

Json node_json(const NodeView& node);
Json nodes_json(const View& view);

/// "error": code, node, stage, what was seen, what it means, what to do next.
Json failure_json(const View& view, int code);

}  // namespace skep::coordinator
