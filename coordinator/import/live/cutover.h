// Establishes that the cluster has exactly the data of the source. README.md has the argument.

#pragma once

#include <optional>
#include <set>
#include <string>

#include "coordinator/import/live/checksums.h"
#include "coordinator/import/live/follow.h"

namespace skep::coordinator::live_import {

/// Compares all rows while the source is in use, and stores the result in `record`, which must have
/// the password. Fails like open_aligned_snapshots() and compare_with_source().
Result<void> compare_in_use(const Members& members, Record& record, const Agents& agents,
                            const OnProgress& on_progress);

struct FinalState {
  SourcePosition position;
  Compared compared;  // After the source's last write.
  /// If set, this stands for all tables that nobody has since written in the cluster itself.
  std::optional<Comparison> earlier{};
  bool misses_local_writes = false;  // The cluster's binary logs do not reach back to `earlier`.
  bool source_is_read_only = false;
  std::set<std::string> changed_accounts{};  // They have gained rights since the copy.
};

/// Resumes replication, waits for the last transaction, and compares the definitions. It also
/// compares all rows, unless `record` has a comparison. Fails with Reason::ImportSourceBusy if the
/// source commits anything in the meantime, and like catch_up() and compare_with_source(). `record`
/// must have the password.
Result<FinalState> verify_final_state(const Members& members, Record& record, const Agents& agents,
                                      const OnProgress& on_progress);

}  // namespace skep::coordinator::live_import
