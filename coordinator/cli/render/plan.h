// Plan: what `skep up` would do, each line with its reason.  Pure.

#pragma once

#include <string>

#include "common/json.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/cli/render/errors.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// Something would be made or changed.
bool plan_has_changes(const View& view);
/// Of `plan --exit-code`.  Where settings were not compared nobody knows that nothing would change.
Exit plan_exit(const View& view, bool settings_compared);

/// The lines alone.
std::string plan_lines_text(const std::vector<PlanLine>& lines, const Style& style);
std::string plan_text(const View& view, const Style& style);
Json plan_json(const View& view);

}  // namespace skep::coordinator
