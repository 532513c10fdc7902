// Formats `skep backup list`. Pure.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/render/text.h"
#include "protocol/backup/list.h"

namespace skep::coordinator {

/// Returns a table of the backups and one of the restorable ranges. `cluster` is the caller's name.
std::string backup_list_text(const protocol::BackupList& list, const std::string& cluster, Utc now,
                             const Style& style);

/// Returns the members of packaging/schema/backup-list.json.
void backup_list_fields(Fields& f, const protocol::BackupList& list);

}  // namespace skep::coordinator
