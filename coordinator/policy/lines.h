// Lines of `skep plan`: what `up` would do, with its reason.  Pure.

#pragma once

#include <vector>

#include "coordinator/model/situation.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

std::vector<PlanLine> plan_lines(const Situation& situation);

/// Of nodes that are kept as they are: they are restarted where `wanted` has settings that the last
/// `up` did not have.
void add_settings(const Config& applied, const Config& wanted, std::vector<PlanLine>& lines);

}  // namespace skep::coordinator
