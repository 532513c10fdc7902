// Explains all problems of the cluster, its nodes and its backups, for `skep why` without a node
// and for the console. Pure.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Both list the worst problem first. `view` must have passed through sanitize_view().
std::string problems_text(const View& view, const Style& style);
/// Returns a document that matches packaging/schema/problems.json.
void problems_fields(Fields& f, const View& view);

}  // namespace skep::coordinator
