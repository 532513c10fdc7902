// Judges the cluster's backups by what the nodes' backup services report. They measure how long a
// problem has lasted, so the warnings are the same with and without a running coordinator service.

#pragma once

#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/backup_view.h"

namespace skep::coordinator {

/// `configured` says whether the cluster has a repository. Each reason has at most one warning.
BackupView assess_backups(const Fleet& fleet, bool configured, Utc now);

}  // namespace skep::coordinator
