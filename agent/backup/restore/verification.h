// Decides what a verification restores and checks, and what its outcome means.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agent/backup/catalog/catalog.h"
#include "common/result.h"
#include "common/sql.h"

namespace skep::backup {

/// Returns the backup `id`, or the newest if that is empty. Fails with Reason::BackupNotFound.
Result<BackupRecord> choose_backup_to_verify(const Catalog& catalog, const std::string& id);

/// Returns the schema and name of each table. An invalid view is no fault of the backup.
inline constexpr std::string_view kListTablesToCheck =
    "SELECT table_schema, table_name FROM information_schema.tables WHERE table_type NOT LIKE"
    " '%VIEW' AND table_schema <> 'performance_schema'";

/// Returns a CHECK TABLE statement for each row of kListTablesToCheck.
std::string check_statements(const std::vector<SqlRow>& tables);

/// Fails with Reason::BackupDamaged if the output of those statements reports an error.
Result<void> judge_check_report(const std::vector<SqlRow>& report);

/// Returns how long `backup` takes to download and prepare at the rate of the last verification, or
/// nullopt if that was of a much smaller backup, whose time is mostly fixed.
std::optional<Duration> estimate_restore_time(const Catalog& catalog, const BackupRecord& backup);

}  // namespace skep::backup
