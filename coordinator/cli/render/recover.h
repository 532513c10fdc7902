// Recover: where each member stands, and what a recovery would do with it.  Pure.

#pragma once

#include <string>
#include <vector>

#include "common/json.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// `missing`: the nodes to be left out.
std::string recover_table(const View& view, const std::vector<NodeId>& missing, const Style& style);

/// `done`: it was carried out, and this is the view after it.
Json recover_json(const View& view, const std::vector<NodeId>& missing, bool done,
                      int exit_code);

}  // namespace skep::coordinator
