// Finds the reports that are absent or old. The other checks skip those, so without this one, a
// problem that Skep cannot see would look like no problem.

#pragma once

#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Adds NoHealthSample, or ReportMissing for each part of the sample that is overdue. The sample
/// itself says for how long, so the result is the same with and without a running service.
void check_reports(const NodeState& node, Conditions& conditions);

/// Adds ReportMissing if no backup service claims the backups, and none reports why not.
void check_backup_reports(const PolicyInput& input, Conditions& conditions);

}  // namespace skep::coordinator
