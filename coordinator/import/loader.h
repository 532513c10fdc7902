// Runs a converted dump on a member, each part with its own rights. See
// coordinator/import/dump/README.md.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/import/dump/converter.h"
#include "coordinator/remote/sql_session.h"

namespace skep::coordinator {

/// Asks a member for the tables, accounts, collations, plugins and settings of the cluster.
Result<dump::Target> read_import_target(const InContainer& member);

struct ImportWork {
  using Run = std::function<Result<void>(const dump::Step&)>;

  /// Passes the steps of the dump to its argument, and stops at the first error.
  std::function<Result<void>(const Run&)> steps;
  /// Runs when the tables exist, and before the accounts, triggers and events do. Optional.
  std::function<Result<void>()> after_steps{};
};

/// Runs the steps, and then creates the accounts and programs of `scan`. Stops at the first error,
/// which names the line of the dump. Returns the grants that were skipped because their table,
/// column or routine does not exist: servers keep such grants after the object is dropped.
Result<std::vector<std::string>> load_import(const InContainer& member, const dump::Target& target,
                                             const dump::Scan& scan, const ImportWork& work);

}  // namespace skep::coordinator
