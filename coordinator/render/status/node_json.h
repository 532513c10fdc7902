// The JSON objects that several commands share. See packaging/schema/common.json. Pure.

#pragma once

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

void node_fields(Fields& f, const View& view, const NodeView& node);

/// Each adds one key to an object: "stage", "nodes", and "error" unless `exit_code` is 0.
void add_stage(Fields& f, const NodeView& node);
void add_nodes(Fields& f, const View& view);
void add_failure(Fields& f, const View& view, int exit_code);

}  // namespace skep::coordinator
