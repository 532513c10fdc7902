// Lines of `skep plan`: what `up` would do, with its reason.  Pure.

#pragma once

#include <vector>

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

std::vector<PlanLine> pending_changes(const PolicyInput& input);

/// Of nodes that are kept as they are: they are restarted where `wanted` has settings that the last
/// `up` did not have.
void add_setting_changes(const Config& applied, const Config& desired, std::vector<PlanLine>& lines);

}  // namespace skep::coordinator
