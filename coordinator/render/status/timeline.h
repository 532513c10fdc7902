// Draws what each node did during `skep up` on a common time axis. Pure.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns the axis, one bar for each node and a legend. Returns no lines if nothing was done.
std::vector<std::string> timeline_lines(const View& view, const Style& style);

/// Describes the critical path, the chain of activities that determined the total time.
/// Returns "Critical path 2:51 = sw3 boot 0:33 + packages 0:48 ...", wrapped, or no lines.
std::vector<std::string> critical_path_lines(const View& view, const Style& style);

/// Adds the keys "timeline" and "critical_path".
void add_timeline(Fields& f, const View& view);

/// Returns whether `view` is from a run that brings nodes up, and that has changed one.
bool is_bring_up(const View& view);
/// Returns a document that matches packaging/schema/timeline.json.
void bring_up_fields(Fields& f, const View& view, bool running);

}  // namespace skep::coordinator
