// Formats `skep backup list`. Pure.

#pragma once

#include <string>

#include "common/json.h"
#include "coordinator/render/text.h"
#include "protocol/backup/list.h"

namespace skep::coordinator {

/// Returns a table of the backups and one of the restorable ranges. `cluster` is the caller's name.
std::string backup_list_text(const protocol::BackupList& list, const std::string& cluster, Utc now,
                             const Style& style);

/// Returns the members of packaging/schema/backup-list.json.
Json backup_list_json(const protocol::BackupList& list);

}  // namespace skep::coordinator
