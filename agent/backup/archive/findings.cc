#include "agent/backup/archive/findings.h"

#include "agent/backup/archive/read_back.h"
#include "agent/backup/catalog/evidence.h"
#include "agent/backup/catalog/ranges.h"
#include "agent/backup/restore/target.h"
#include "common/explanation.h"
#include "common/log.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

std::string with_first_evidence(const Error& error) {
  const auto& evidence = error.explanation.evidence;
  return evidence.empty() ? error.message : error.message + ": " + evidence.front();
}

/// The job has failed either way, and the next trial meets the same failure.
template <typename T>
void log_unless_recorded(const Result<T>& recorded) {
  if (!recorded) log::warn("failure_not_recorded", {{"error", one_line(recorded.error())}});
}

/// Returns the time of the transaction `sequence`, or that of the backup if it cannot be read.
Utc time_of_transaction(Repository& repository, const Catalog& catalog, const BackupRecord& backup,
                        std::uint64_t sequence) {
  const auto plan = resolve_target(
      repository, catalog, {.backup = backup.id(), .to_gtid = gtid_after(backup, sequence)});
  return plan ? plan->time : backup.time;
}

void add_what_is_left(const Catalog& catalog, const BackupRecord& backup, std::uint64_t last,
                      Error& error) {
  const protocol::ListedRange range = restorable_range(catalog, backup);
  auto& fix = error.explanation.fix;
  fix.insert(fix.begin(), sequence_of(range.to_gtid) >= last
                              ? "Run the command again: other files have the same transactions."
                              : "Backup " + backup.id() + " can still be restored up to GTID " +
                                    range.to_gtid + ", at " + format_rfc3339(range.to) + ".");
}

}  // namespace

bool Findings::may_record(const Catalog& catalog) const {
  const OwnerRecord* owner = catalog.owner();
  return owner != nullptr && owner->cluster == settings_.cluster;
}

Result<RestorePlan> Findings::resolve(const Catalog& catalog,
                                      const protocol::RestoreTarget& target) {
  auto plan = resolve_target(repository_, catalog, target);
  if (plan || !may_be_damage(plan.error())) return plan;
  const auto backups = choose_backups(catalog, target);
  if (!backups) return plan;
  // The error is that of the last backup that was tried.
  const BackupRecord& backup =
      plan.error().reason == Reason::BinlogArchiveMismatch ? *backups->back() : *backups->front();
  const std::string last =
      target.to_gtid.empty() ? range_of(catalog, backup).to_gtid : target.to_gtid;
  return replay_failed(backup, sequence_of(backup.gtid), sequence_of(last), plan.error());
}

Error Findings::backup_failed(const BackupRecord& backup, Error error) {
  if (error.reason != Reason::BackupDamaged && error.reason != Reason::RepositoryCorrupted)
    return error;
  const auto catalog = repository_.catalog();
  if (!catalog || !may_record(*catalog)) return error;
  log_unless_recorded(
      repository_.add(VerificationRecord{.backup = backup.id(),
                                         .message = with_first_evidence(error),
                                         .reason = error.reason,
                                         .min_rank = next_rank(*catalog, clock_.now().utc)}));
  return error;
}

Result<bool> Findings::find_damage(Catalog& catalog, const BackupRecord& backup,
                                   std::uint64_t last) {
  ArchiveReadBack read_back(repository_, catalog, clock_.now().utc, progress_);
  const auto was_read = read_back.read_after(backup, last);
  if (may_record(catalog)) log_unless_recorded(read_back.record());
  if (!was_read && !read_back.has_found_damage()) return was_read.error();
  return read_back.has_found_damage();
}

Error Findings::replay_failed(const BackupRecord& backup, std::uint64_t applied, std::uint64_t last,
                              Error error) {
  if (error.reason == Reason::BackupDamaged) return backup_failed(backup, std::move(error));
  if (error.reason != Reason::ReplayFailed && !may_be_damage(error)) return error;
  // The catalog that the job began with may be hours old.
  auto catalog = repository_.catalog();
  if (!catalog) return error;
  if (may_be_damage(error)) {
    const auto has_found = find_damage(*catalog, backup, last);
    if (!has_found) return error;
    if (*has_found) add_what_is_left(*catalog, backup, last, error);
    const bool meets_known_damage =
        sequence_of(range_of(*catalog, backup, Segments::Undamaged).to_gtid) < last;
    if (*has_found || meets_known_damage || error.reason == Reason::RepositoryCorrupted)
      return error;
    // Each segment is sound, but they do not fit the backup or each other.
  }
  if (!may_record(*catalog)) return error;
  log_unless_recorded(repository_.add(ReplayRecord{
      .backup = backup.id(),
      .reached = applied,
      .reached_time = time_of_transaction(repository_, *catalog, backup, applied),
      .message = "after GTID " + gtid_after(backup, applied) + ", " + with_first_evidence(error)}));
  return error;
}

Result<void> Findings::replay_passed(const Catalog& catalog, const RestorePlan& plan,
                                     std::uint64_t last) {
  if (!may_record(catalog)) return {};
  RETURN_IF_ERROR(repository_.add(ReplayRecord{
      .backup = plan.backup.id(), .passed = true, .reached = last, .reached_time = plan.time}));
  return {};
}

Result<void> Findings::verification_passed(const Catalog& catalog, VerificationRecord record) {
  if (!may_record(catalog)) return {};
  record.passed = true;
  record.min_rank = next_rank(catalog, clock_.now().utc);
  RETURN_IF_ERROR(repository_.add(record));
  return {};
}

}  // namespace skep::backup
