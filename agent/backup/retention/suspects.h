// Finds the snapshots that look forged. See "Forgeries and wrong clocks" in
// ../repository/README.md.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "agent/backup/catalog/catalog.h"
#include "common/result.h"

namespace skep::backup {

/// What a pruner remembers of a repository. It is stored where no other machine can write.
struct KnownSnapshots {
  std::set<SnapshotId> ids;  // Those that it has seen without suspicion, or was told to accept.
  Utc latest{};              // The time of the last upload among them, unless that was ahead.
};

/// Returns what to remember of `catalog` once it has no suspects.
KnownSnapshots all_known(const Catalog& catalog, Utc now);

struct Suspect {
  TaggedSnapshot what;
  std::string cause;         // For display, such as "is dated in the future".
  bool is_disputed = false;  // It contradicts another one that is just as new, and may be genuine.
};

/// Returns the snapshots of `catalog` that are not `known` and that no cluster with right clocks
/// would have added, oldest first. Times are checked only if the repository is `append_only`:
/// elsewhere an intruder need not forge them, and a wrong clock must not need an operator.
std::vector<Suspect> find_suspects(const Catalog& catalog, const KnownSnapshots& known,
                                   bool append_only, Utc now);

/// Returns an error with Reason::RepositoryTampered that shows `suspects`, and the ways to go on.
Error tampering_error(const std::vector<Suspect>& suspects);

/// Returns the snapshots that the operator means by `names`. Each is the start of an ID, or the
/// name that tampering_error() gives to all `suspects` that are not disputed. Fails with
/// Code::Invalid if one matches nothing, or several IDs.
Result<std::set<SnapshotId>> find_named(const Catalog& catalog,
                                        const std::vector<Suspect>& suspects,
                                        const std::vector<std::string>& names);

}  // namespace skep::backup
