// Repairs a restic repository. See "Repair" in README.md.

#pragma once

#include "agent/backup/repository/repository.h"
#include "agent/backup/restic/setup.h"

namespace skep::backup {

/// Implements Repository::repair() for `repository`, which uses `setup` and `settings`.
Result<RepairOutcome> repair_restic(Repository& repository, const ResticSetup& setup,
                                    const protocol::BackupSettings& settings,
                                    const RepairOptions& options);

}  // namespace skep::backup
