// Draws what each node did during `skep up` on a common time axis. Pure.

#pragma once

#include <string>
#include <vector>

#include "coordinator/cli/render/text.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// Returns the axis, one bar for each node and a legend. Returns no lines if nothing was done.
std::vector<std::string> timeline_lines(const View& view, const Style& style);

/// Describes the critical path, the chain of activities that determined the total time.
/// Returns "Critical path 2:51 = sw3 boot 0:33 + packages 0:48 ...", wrapped, or no lines.
std::vector<std::string> critical_path_lines(const View& view, const Style& style);

}  // namespace skep::coordinator
