// Why: `skep why NODE`, and the same block wherever a node is refused: seen, means, holds, next.
// Pure.

#pragma once

#include <string>
#include <vector>

#include "common/json.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// "lost for 3 min 20 s; before that serving".
std::string describe_node_state(const NodeView& node);

/// What a changing command was refused on a node that has not been heard since, with its time;
/// empty where the node got further.  `events`: the node's, oldest first.
std::string describe_last_ssh_error(const std::vector<LedgerEvent>& events);

std::string why_text(const NodeView& node, const Style& style);
Json why_json(const View& view, const NodeView& node);

}  // namespace skep::coordinator
