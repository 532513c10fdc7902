// Checks the repository's data and index, and deletes from it without trusting the index.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "agent/backup/restic/reports.h"
#include "agent/backup/restic/setup.h"

namespace skep::backup {

enum class CheckDepth : std::uint8_t {
  Structure,  // The index, the snapshots, and the size of each pack.
  Data,       // Also downloads every pack.
};

/// Takes no lock, so uploads continue. Damage is no failure: it is in the summary.
Result<CheckSummary> check_repository(const ResticSetup& setup, CheckDepth depth);

/// Replaces the index with one that is made from the packs' own headers. It takes a request or two
/// for each 16 MiB of the repository. Call it within with_repository_lock().
Result<void> rebuild_index(const ResticSetup& setup);

struct GuardedPrune {
  /// Copies of needed blobs beyond the first. If that is more than allowed, nothing was deleted.
  std::uint64_t duplicates = 0;
  std::string report;  // restic's output.
};

/// Runs `restic prune` with `options` on a repository to which a hostile node may have added files.
/// Call it within with_repository_lock(). It is correct even if that node ignores the lock.
///
/// restic deletes a needed blob only if the index lists a second copy, which it does not read. A
/// forged index or pack could therefore make it delete the real one. So this first rebuilds the
/// index, after which it lists every real copy, and appending cannot change that. It then stops
/// restic between its plan and its first deletion, if the plan has more than `allowed_duplicates`.
Result<GuardedPrune> prune_guarded(const ResticSetup& setup,
                                   const std::vector<std::string>& options,
                                   std::uint64_t allowed_duplicates);

}  // namespace skep::backup
