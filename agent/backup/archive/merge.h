// Removes the small segments that the archiver has uploaded again as part of a larger one.

#pragma once

#include "agent/backup/repository/repository.h"

namespace skep::backup {

/// Reads each larger segment first, and keeps its parts if it is damaged. In an `append_only`
/// repository, a part is removed only if its digest shows that the larger one has the same bytes.
/// Also compacts the index, but frees no space until the next prune.
///
/// Fails like the repository, or with Reason::RepositoryTampered if a larger segment is malformed
/// or differs from a part that the same node has uploaded. The others are merged all the same.
Result<void> forget_merged_segments(Repository& repository, const Catalog& catalog, Utc now,
                                    bool append_only = false);

}  // namespace skep::backup
