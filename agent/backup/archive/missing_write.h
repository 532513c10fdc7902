// Finds a transaction that the archive lacks, because the backup node's member has not logged it.
// See README.md.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "agent/backup/repository/repository.h"
#include "agent/backup/schedule/election.h"

namespace skep::backup {

/// Compares a run that another member has archived with the binlogs in `directory`, and returns the
/// first transaction that only those have and that a restore needs. `run` is not trusted: it only
/// says where to look, and whether the repository has to be read at all. `domain` is the cluster's.
Result<std::optional<GapRecord>> find_missing_write(Repository& repository,
                                                    const std::string& directory,
                                                    std::uint32_t domain,
                                                    const std::string& timeline,
                                                    const ArchivedRun& run);

}  // namespace skep::backup
