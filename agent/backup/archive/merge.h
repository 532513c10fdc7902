// Removes the small segments that the archiver has uploaded again as part of a larger one.

#pragma once

#include "agent/backup/repository/repository.h"

namespace skep::backup {

/// Also compacts the index. It frees no space until the next prune. Fails like the repository.
Result<void> forget_merged_segments(Repository& repository, const Catalog& catalog, Utc now);

}  // namespace skep::backup
