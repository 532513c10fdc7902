// The state of the cluster's backups, as status, metrics and alerts show it.

#pragma once

#include <optional>
#include <vector>

#include "common/ids.h"
#include "coordinator/model/view/verdict.h"
#include "protocol/backup/status.h"

namespace skep::coordinator {

struct BackupView {
  bool configured = false;
  NodeId node{};  // The backup node. Empty while there is none.
  /// Unset until the backup node has read the repository.
  std::optional<protocol::RepositorySummary> repository{};
  std::optional<Duration> archive_lag{};
  std::optional<protocol::RunningBackupJob> job{};
  /// These are not part of the cluster's verdict, which says whether applications can use it.
  std::vector<ActiveCondition> warnings{};
};

}  // namespace skep::coordinator
