// Finds the transaction at which a backup connects to the archive.

#pragma once

#include <cstdint>
#include <string>

#include "agent/backup/plan/catalog.h"
#include "common/result.h"

namespace skep::backup {

/// Sets `gtid`, `fingerprint` and `imported_gtid` of `backup` from the binlogs in `data_directory`.
/// `file` and `offset` are the binlog position that mariadb-backup reported. Fails with
/// Code::NotFound if no transaction of the cluster precedes it. After a failure, `backup` is
/// unchanged. It can be restored, but nothing can be replayed on it.
Result<void> anchor_backup(const std::string& data_directory, const std::string& file,
                           std::uint64_t offset, BackupRecord& backup);

}  // namespace skep::backup
