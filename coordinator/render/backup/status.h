// What `skep status`, `up` and `restore` say about the state of the backups.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Returns phrases such as "last backup 3 h ago (verified)" and "restorable to 4 s ago".
std::vector<std::string> backup_headline(const View& view);

/// Returns each warning with its explanation, for the end of `skep up`.
std::string backup_warnings_text(const BackupView& backups);

/// Returns a warning for `skep restore` if the cluster has a writer, and the archive is not known
/// to lead from a backup to its present data. Otherwise returns "".
std::string unarchived_data_warning(const View& view);

/// Returns the object "backup" of packaging/schema/status.json.
void backup_status_fields(Fields& f, const BackupView& backups);

}  // namespace skep::coordinator
