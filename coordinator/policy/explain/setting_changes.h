// The part of `skep plan` that compares skep.yaml with the configuration of the last `skep up`.

#pragma once

#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Appends a line for each added, changed or removed setting, sorted by key. Values that may be
/// secret are hidden. Keys that only describe how to create or reach a machine are not compared.
///
/// `lines` must be the result of pending_changes(), whose PlanAction::Keep line names the serving
/// nodes. If a changed setting restarts those nodes, the Keep line is removed. `writer` is the
/// machine that restarts last, if any. Some changes are refused if the cluster `has_data`.
void add_setting_changes(const Config& applied, const Config& desired, std::vector<PlanLine>& lines,
                         const NodeId& writer = {}, bool has_data = true);

}  // namespace skep::coordinator
