// Chooses the backup from which a restore target can be reached.

#pragma once

#include <vector>

#include "agent/backup/catalog/catalog.h"
#include "common/result.h"
#include "protocol/backup/target.h"

namespace skep::backup {

/// Returns the backups that lead to `target`, newest first. There is at least one. A backup that
/// failed verification is used only if `target` names it. A point beyond restorable_range() is
/// reached only if `target` names that point.
///
/// Fails with Reason::BackupNotFound, Reason::RestoreTargetOutOfRange or
/// Reason::RestoreTargetAmbiguous and shows what can be restored, or with Code::Invalid.
Result<std::vector<const BackupRecord*>> choose_backups(const Catalog& catalog,
                                                        const protocol::RestoreTarget& target);

}  // namespace skep::backup
