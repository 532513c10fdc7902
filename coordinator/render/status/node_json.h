// The JSON objects that several commands share. See packaging/schema/common.json. Pure.

#pragma once

#include "common/json.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

Json node_json(const View& view, const NodeView& node);
Json nodes_json(const View& view);

/// Returns the "error" object for a run that ended with exit status `code`.
Json failure_json(const View& view, int code);

}  // namespace skep::coordinator
