#include "agent/backup/catalog/ownership.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

constexpr const char* kUseAnotherLocation =
    "To back this cluster up, set backup.repository to an empty location and run `skep up`.";

std::string describe_owner(const OwnerRecord& owner) {
  return fmt::format("owner: {} (cluster ID {}) since {}", owner.cluster_name, owner.cluster.value,
                     format_rfc3339(owner.snapshot.time));
}

std::string remove_if_forged(const OwnerRecord& owner) {
  return "skep backup prune --remove " + owner.snapshot.short_id() +
         "  # only if that owner is forged";
}

}  // namespace

Claimant claimant_of(const protocol::BackupSettings& settings) {
  return {settings.cluster_name, settings.cluster, settings.state_uuid,
          settings.backup.restored_backup};
}

Result<std::optional<OwnerRecord>> decide_claim(const Catalog& catalog, const Claimant& claimant) {
  RETURN_IF_ERROR(check_may_restore(catalog, claimant.cluster_name));
  const OwnerRecord* owner = catalog.owner();
  const bool newly_restored =
      catalog.find_backup(claimant.restored_backup) != nullptr &&
      std::ranges::count(catalog.owners, claimant.timeline, &OwnerRecord::timeline) == 0;
  if (owner == nullptr || newly_restored) {
    return std::optional(OwnerRecord{.number = owner == nullptr ? 1 : owner->number + 1,
                                     .cluster_name = claimant.cluster_name,
                                     .cluster = claimant.cluster,
                                     .timeline = claimant.timeline});
  }
  if (owner->cluster == claimant.cluster) return std::optional<OwnerRecord>{};
  if (std::ranges::count(catalog.owners, claimant.cluster, &OwnerRecord::cluster) > 0) {
    return refusal(Reason::RepositoryTakenOver,
                   "another cluster has taken the backup repository over",
                   {.cause = "A cluster of the same name was restored from it.",
                    .evidence = {describe_owner(*owner)},
                    .fix = {kUseAnotherLocation, remove_if_forged(*owner)}});
  }
  return refusal(Reason::RepositoryAwaitsRestore,
                 "the backup repository belongs to an earlier cluster named " + owner->cluster_name,
                 {.cause = "This cluster writes nothing there, so the earlier backups stay intact.",
                  .evidence = {describe_owner(*owner)},
                  .fix = {"skep restore  # replaces this cluster's data with the earlier data",
                          kUseAnotherLocation}});
}

Result<void> check_may_restore(const Catalog& catalog, std::string_view cluster_name) {
  const OwnerRecord* owner = catalog.owner();
  if (owner == nullptr || owner->cluster_name == cluster_name) return {};
  return refusal(
      Reason::RepositoryOfOtherCluster,
      fmt::format("the backup repository belongs to cluster {}, not {}", owner->cluster_name,
                  cluster_name),
      {.cause = "Each cluster needs a repository of its own.",
       .evidence = {describe_owner(*owner)},
       .fix = {kUseAnotherLocation,
               "skep restore --from-cluster " + owner->cluster_name + "  # to copy its data",
               remove_if_forged(*owner)}});
}

}  // namespace skep::backup
