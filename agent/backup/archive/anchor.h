// Finds the transaction at which a backup connects to the archive.

#pragma once

#include <cstdint>
#include <string>

#include "agent/backup/catalog/catalog.h"
#include "common/result.h"

namespace skep::backup {

/// The fields of the same names in BackupRecord. A backup without them can be restored, but nothing
/// can be replayed on it.
struct Anchor {
  std::string gtid;
  std::string fingerprint;
  std::string imported_gtid;

  void apply_to(BackupRecord& backup) const;
};

/// Reads the binlogs in `data_directory` up to `file` and `offset`, the position that
/// mariadb-backup reported. Fails with Code::NotFound if no transaction of the cluster, which has
/// the GTID `domain`, precedes it.
Result<Anchor> find_anchor(const std::string& data_directory, std::uint32_t domain,
                           const std::string& file, std::uint64_t offset);

}  // namespace skep::backup
