// The part of `skep plan` that compares skep.yaml with the configuration of the last `skep up`.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/config/settings/setting.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Binds the declarations of a provider, which this layer cannot see. See providers/registry.h.
using ProviderSettings = config::Settings (*)(Config&);

/// Appends a line for each added, changed or removed setting, sorted by key. Values that may be
/// secret are hidden. The provider's keys are compared only if `provider` is given.
///
/// `lines` must be the result of pending_changes(), whose PlanAction::Keep line names the serving
/// nodes. If a changed setting restarts those nodes, the Keep line is removed. `writer` is the
/// machine that restarts last, if any. Some changes are refused if the cluster `has_data`.
void add_setting_changes(const Config& applied, const Config& desired, std::vector<PlanLine>& lines,
                         const NodeId& writer = {}, bool has_data = true,
                         ProviderSettings provider = nullptr);

/// Returns the values in the section `backup` that `skep plan` compares, by their key.
std::map<std::string, std::string> list_backup_settings(const BackupConfig& backup);

}  // namespace skep::coordinator
