// `skep import --from`: checks the source, copies it unless that is done, and follows it.

#pragma once

#include <functional>
#include <optional>
#include <string>

#include "coordinator/import/dump/findings.h"
#include "coordinator/import/live/destination.h"
#include "coordinator/import/live/follow.h"
#include "coordinator/model/ledger/operation_params.h"

namespace skep::coordinator::live_import {

/// Runs `work` as an operation with that title. `work` reports its progress through its argument.
using AsOperation = std::function<Result<void>(
    const std::string& title, const std::function<Result<void>(const OnProgress&)>& work)>;

struct StartRequest {
  const ClusterContext& context;
  Source source;
  std::optional<Record> previous;  // The import that is in progress.
  /// If set, the copy comes from the mariadb-backup stream that can be read from this descriptor.
  std::optional<int> seed;
  bool dry_run = false;
  /// Called once all checks have passed, and before any change. There are no findings if the copy
  /// is already complete. An error stops the import.
  std::function<Result<void>(const ServerFacts&, const dump::Findings*)> on_checked;
  AsOperation as_operation;  // For the copy.
  /// Runs the operation that replaces the cluster's data with a seed, and describes it again.
  std::function<Result<Destination>(const RestoreParams&)> restore;
};

/// Returns once the follower has the transactions that the source had at the end of the copy.
/// Returns nullopt for a dry run. It is safe to repeat the call after any failure.
Result<std::optional<ImportView>> start_import(Destination destination, const StartRequest& request,
                                               const Agents& agents, const OnProgress& on_progress);

}  // namespace skep::coordinator::live_import
