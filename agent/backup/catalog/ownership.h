// Decides which cluster may write to a repository, and which may restore from it.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "agent/backup/catalog/catalog.h"
#include "common/result.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

/// A cluster that wants to write to a repository.
struct Claimant {
  std::string cluster_name;
  ClusterId cluster;
  std::string timeline;         // Its state UUID.
  std::string restored_backup;  // The ID of the backup that `timeline` was restored from, if any.
};

Claimant claimant_of(const protocol::BackupSettings& settings);

/// Returns the owner record to add before `claimant` writes, if one is needed.
///
/// A cluster takes over from an owner of the same name if it was restored from this repository.
/// Each restore does so only once, so that two clusters cannot take turns. Fails with
/// Reason::RepositoryOfOtherCluster if the owner has another name, Reason::RepositoryTakenOver if
/// `claimant` is a former owner, and otherwise with Reason::RepositoryAwaitsRestore.
Result<std::optional<OwnerRecord>> decide_claim(const Catalog& catalog, const Claimant& claimant);

/// Fails with Reason::RepositoryOfOtherCluster if the owner is not called `cluster_name`, which is
/// this cluster's name or the value of --from-cluster.
Result<void> check_may_restore(const Catalog& catalog, std::string_view cluster_name);

}  // namespace skep::backup
