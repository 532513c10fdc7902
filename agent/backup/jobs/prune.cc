#include "agent/backup/jobs/prune.h"

#include "agent/backup/archive/merge.h"
#include "agent/backup/restic/snapshot_tags.h"
#include "agent/backup/retention/retention.h"
#include "agent/backup/retention/suspects.h"
#include "common/files.h"
#include "common/reasons/backup.h"
#include "common/sha256.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// About 16 million snapshots, which is more than restic can list.
constexpr Bytes kMaxKnownSnapshotsSize = gib(1);

/// The file has KnownSnapshots::latest in milliseconds, and then one ID a line.
std::string known_snapshots_path(const protocol::BackupSettings& settings) {
  return settings.paths.spool + "/known-snapshots-" +
         sha256(settings.backup.repository.location).substr(0, 16);
}

Result<KnownSnapshots> load_known(const protocol::BackupSettings& settings) {
  if (settings.paths.spool.empty()) return Error{Code::Invalid, "a prune needs a state directory"};
  ASSIGN_OR_RETURN(const auto text,
                   read_file(known_snapshots_path(settings), kMaxKnownSnapshotsSize));
  KnownSnapshots known;
  for (const std::string& line : split_lines(text.value_or(""))) {
    if (is_snapshot_id(line)) {
      known.ids.emplace(line);
    } else {
      known.latest = Utc(Duration(parse_integer<std::int64_t>(line).value_or(0)));
    }
  }
  return known;
}

Result<void> save_known(const protocol::BackupSettings& settings, const KnownSnapshots& known) {
  std::string text = std::to_string(known.latest.time_since_epoch().count()) + "\n";
  for (const SnapshotId& id : known.ids) text += id.value + "\n";
  return replace_file(known_snapshots_path(settings), text, 0600);
}

/// Returns the catalog if snapshots may be removed by what it says.
Result<Catalog> inspected_catalog(Repository& repository, const protocol::BackupSettings& settings,
                                  Utc now, bool dry_run) {
  ASSIGN_OR_RETURN(auto catalog, repository.catalog());
  RETURN_IF_ERROR(decide_claim(catalog, claimant_of(settings)));
  ASSIGN_OR_RETURN(const auto known, load_known(settings));
  const auto suspects = find_suspects(catalog, known, settings.backup.repository.append_only, now);
  if (!suspects.empty()) return tampering_error(suspects);
  if (dry_run) return catalog;
  RETURN_IF_ERROR(save_known(settings, all_known(catalog, now)));
  return catalog;
}

Result<protocol::PruneReport> remove_or_accept(Repository& repository,
                                               const protocol::BackupSettings& settings, Utc now,
                                               const protocol::BackupJobRequest& request) {
  ASSIGN_OR_RETURN(const auto catalog, repository.catalog());
  ASSIGN_OR_RETURN(auto known, load_known(settings));
  const auto suspects = find_suspects(catalog, known, settings.backup.repository.append_only, now);
  ASSIGN_OR_RETURN(const auto removed, find_named(catalog, suspects, request.remove));
  ASSIGN_OR_RETURN(const auto accepted, find_named(catalog, suspects, request.accept));
  RetentionPlan plan{.report = {.dry_run = request.dry_run, .accepted = accepted.size()}};
  plan.remove(catalog, removed, "named");
  for (const BackupRecord& backup : catalog.backups) {
    if (removed.contains(backup.snapshot.id) || removed.contains(backup.stream.id)) {
      plan.report.backups.push_back({.id = backup.id(), .time = backup.time});
    }
  }
  if (request.dry_run) return plan.report;
  known.ids.insert(accepted.begin(), accepted.end());
  RETURN_IF_ERROR(save_known(settings, known));
  RETURN_IF_ERROR(repository.forget(plan.snapshots));
  return plan.report;
}

/// restic frees no space while a snapshot lacks data, and a plain repair keeps such snapshots.
Error explain_blocked_prune(Error error) {
  if (error.reason != Reason::RepositoryCorrupted) return error;
  error.explanation.cause =
      "Some snapshots have probably lost data. If you can put the missing files back, do that "
      "first. Until then, or until those snapshots are given up, the repository only grows.";
  error.explanation.fix = {"skep backup repair --forget-lost  # removes what cannot be restored",
                           "skep backup repair  # only lists that"};
  return error;
}

}  // namespace

Result<protocol::PruneReport> prune(Repository& repository,
                                    const protocol::BackupSettings& settings, Utc now,
                                    const protocol::BackupJobRequest& request) {
  if (!request.remove.empty() || !request.accept.empty()) {
    return remove_or_accept(repository, settings, now, request);
  }
  ASSIGN_OR_RETURN(const auto catalog,
                   inspected_catalog(repository, settings, now, request.dry_run));
  RetentionPlan plan = plan_retention(catalog, settings, now);
  plan.report.dry_run = request.dry_run;
  if (request.dry_run) return plan.report;
  RETURN_IF_ERROR(repository.forget(plan.snapshots));
  // Even if the plan is empty: failed uploads and merged segments leave unused data behind.
  if (auto freed = repository.free_space(); !freed) return explain_blocked_prune(freed.error());
  return plan.report;
}

Result<void> merge(Repository& repository, const protocol::BackupSettings& settings, Utc now) {
  ASSIGN_OR_RETURN(const auto catalog, inspected_catalog(repository, settings, now, false));
  return forget_merged_segments(repository, catalog, now, settings.backup.repository.append_only);
}

}  // namespace skep::backup
