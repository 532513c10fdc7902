// The part of `skep status` that is about backups.

#pragma once

#include <string>
#include <vector>

#include "common/json.h"
#include "coordinator/model/backup_view.h"

namespace skep::coordinator {

/// Returns phrases such as "last backup 3 h ago (verified)" and "restorable to 4 s ago".
std::vector<std::string> backup_headline(const BackupView& backups, Utc now);

/// Returns the object "backup" of packaging/schema/status.json.
Json backup_status_json(const BackupView& backups);

}  // namespace skep::coordinator
