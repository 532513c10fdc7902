// Renders `skep plan`: one line for each change that `skep up` would make.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/errors.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns whether there are changes, or paused nodes that may need some.
bool plan_has_changes(const View& view);
/// Returns the exit status of `skep plan --exit-code`: CheckFailed if plan_has_changes(), otherwise
/// Success. If skep.yaml could not be compared with the settings in use (`settings_compared` is
/// false), a change may have been missed, so Refused takes the place of Success.
Exit plan_exit(const View& view, bool settings_compared);

/// Returns the lines in columns, without a summary. Lines that have no detail are omitted.
std::string plan_lines_text(const std::vector<PlanLine>& lines, const Style& style);
std::string plan_text(const View& view, const Style& style);
/// Returns a document that matches packaging/schema/plan.json.
void plan_fields(Fields& f, const View& view);

}  // namespace skep::coordinator
