// The part of `skep plan` that compares skep.yaml with the configuration of the last `skep up`.

#pragma once

#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// Appends a line for each added, changed or removed setting, sorted by key. Values that may be
/// secret are hidden. Keys that only describe how to create or reach a machine are not compared.
///
/// `lines` must be the result of pending_changes(), whose PlanAction::Keep line names the serving
/// nodes. If a changed setting restarts those nodes, the Keep line is removed.
void add_setting_changes(const Config& applied, const Config& desired,
                         std::vector<PlanLine>& lines);

}  // namespace skep::coordinator
