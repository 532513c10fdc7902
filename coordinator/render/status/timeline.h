// Draws what each node did during `skep up` on a common time axis. Pure.

#pragma once

#include <string>
#include <vector>

#include "common/json.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns the axis, one bar for each node and a legend. Returns no lines if nothing was done.
std::vector<std::string> timeline_lines(const View& view, const Style& style);

/// Describes the critical path, the chain of activities that determined the total time.
/// Returns "Critical path 2:51 = sw3 boot 0:33 + packages 0:48 ...", wrapped, or no lines.
std::vector<std::string> critical_path_lines(const View& view, const Style& style);

/// Return the arrays of these names in packaging/schema/up.json.
Json timeline_json(const View& view);
Json critical_path_json(const View& view);

/// Returns whether `view` is from a run that brings nodes up, and that has changed one.
bool is_bring_up(const View& view);
/// Returns a document that matches packaging/schema/timeline.json.
Json bring_up_json(const View& view, bool running);

}  // namespace skep::coordinator
