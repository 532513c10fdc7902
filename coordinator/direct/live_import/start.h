// `skep import --from`: checks the source, copies it unless that is done, and follows it.

#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "coordinator/direct/live_import/compatibility.h"
#include "coordinator/direct/live_import/record.h"
#include "coordinator/direct/live_import/replica.h"
#include "coordinator/dump/findings.h"

namespace skep::coordinator::live_import {

struct StartRequest {
  Source source;
  std::optional<Record> previous;  // The import that is in progress.
  std::set<std::string> declared_users;
  FreeSpace free_space;
  bool dry_run = false;
  /// Called once all checks have passed, and before any change. There are no findings if the copy
  /// is already complete. An error stops the import.
  std::function<Result<void>(const ServerFacts&, const dump::Findings*)> on_checked;
};

/// Returns once the follower has the transactions that the source had at the end of the copy.
/// Returns nullopt for a dry run. It is safe to repeat the call after any failure.
Result<std::optional<Replica>> start_import(const Members& members, const StartRequest& request,
                                            const OnProgress& on_progress);

}  // namespace skep::coordinator::live_import
