// Shows each node's Galera position (the last transaction in its data) and what `skep recover`
// would do with the node to restart the cluster after a full outage. Pure.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns a table of the nodes in the status snapshot `view`. `missing` holds the nodes that the
/// operator wants to recover without.
std::string recover_table(const View& view, const std::vector<NodeId>& missing, const Style& style);

/// Returns the output of `skep recover -o json`.
/// `done` is true if the recovery succeeded and `view` is its result.
void recover_fields(Fields& f, const View& view, const std::vector<NodeId>& missing, bool done,
                    int exit_code);

}  // namespace skep::coordinator
