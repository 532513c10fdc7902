// The jobs that try the repository's contents, and record the outcome in it.

#include "agent/backup/schedule/trials.h"

#include "agent/backup/archive/read_back.h"
#include "agent/backup/catalog/ranges.h"
#include "agent/backup/jobs/jobs.h"
#include "agent/backup/jobs/restored_copy.h"
#include "agent/backup/restore/verification.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

ArchiveReadBack start_reading(const JobContext& job, Catalog& catalog) {
  return {job.repository, catalog, SystemClock().now().utc,
          [&job](Bytes done) { job.progress("reading binlogs", done, {}); }};
}

struct Trial {
  Catalog catalog;
  BackupRecord backup;
  RestoredCopy copy;
};

/// Restores the job's backup, starts a server on it, and rolls it forward to its trial_target().
Result<Trial> run_trial(const JobContext& job) {
  job.progress("connecting", {}, {});
  ASSIGN_OR_RETURN(auto catalog, job.repository.catalog());
  ASSIGN_OR_RETURN(auto backup, choose_backup_to_verify(catalog, job.request.target.backup));
  RETURN_IF_ERROR(check_may_restore(catalog, job.settings.cluster_name));
  Findings findings = findings_of(job);
  if (job.request.kind == protocol::BackupJobKind::Verify) {
    ArchiveReadBack read_back = start_reading(job, catalog);
    RETURN_IF_ERROR(read_back.recheck_damage());
    if (findings.may_record(catalog)) RETURN_IF_ERROR(read_back.record());
  }

  const protocol::RestoreTarget target = trial_target(catalog, backup);
  ASSIGN_OR_RETURN(const auto plan, findings.resolve(catalog, target));
  ASSIGN_OR_RETURN(auto copy, restore_to_plan(job, plan));
  // Without any transaction to replay, neither of these has happened yet.
  auto started = check_position(copy, backup);
  if (started) started = copy.start_server();
  if (!started) return findings.backup_failed(backup, copy.scratch->explain(started.error()));
  if (!target.to_gtid.empty())
    RETURN_IF_ERROR(findings.replay_passed(catalog, plan, sequence_of(target.to_gtid)));
  if (const auto range = restorable_range(catalog, backup);
      range.to_gtid == target.to_gtid && range.to_gtid != range_of(catalog, backup).to_gtid)
    copy.result.notes.push_back("The archive is damaged after GTID " + range.to_gtid + ".");
  return Trial{std::move(catalog), std::move(backup), std::move(copy)};
}

}  // namespace

Result<protocol::BackupJobResult> replay_backup(const JobContext& job) {
  ASSIGN_OR_RETURN(const auto trial, run_trial(job));
  return trial.copy.result;
}

Result<protocol::BackupJobResult> verify_backup(const JobContext& job) {
  ASSIGN_OR_RETURN(auto trial, run_trial(job));
  Findings findings = findings_of(job);
  const auto tables = check_tables(job, trial.copy);
  if (!tables) return findings.backup_failed(trial.backup, tables.error());
  auto result = describe_backup(trial.backup);
  result.tables = *tables;
  result.transactions = trial.copy.result.transactions;
  result.notes = trial.copy.result.notes;

  job.progress("recording", {}, {});
  const auto recorded = findings.verification_passed(
      trial.catalog, {.backup = trial.backup.id(),
                      .message = plural(result.tables, "table") + " checked, " +
                                 plural(result.transactions, "transaction") + " replayed",
                      .restore_time = trial.copy.restore_time});
  if (!recorded) return Error(recorded.error()).within("record the verification");
  return result;
}

Result<protocol::BackupJobResult> read_archive(const JobContext& job) {
  job.progress("connecting", {}, {});
  ASSIGN_OR_RETURN(auto catalog, job.repository.catalog());
  RETURN_IF_ERROR(decide_claim(catalog, claimant_of(job.settings)));
  // What a command has failed on comes first. Where one file is damaged, others may be.
  if (job.request.after_damage && !findings_of(job).resolve(catalog, job.request.target)) {
    ASSIGN_OR_RETURN(catalog, job.repository.catalog());
  }
  const Utc now = SystemClock().now().utc;
  const bool starts_over = job.request.after_damage || starts_new_pass(catalog, job.settings, now);
  ArchiveReadBack read_back = start_reading(job, catalog);
  if (starts_over) read_back.start_pass();
  auto outcome = read_back.recheck_damage();
  if (outcome) outcome = read_back.continue_pass(now - job.settings.backup.keep.binlogs);
  const auto recorded = read_back.record();
  RETURN_IF_ERROR(outcome);
  RETURN_IF_ERROR(recorded);
  return protocol::BackupJobResult{};
}

}  // namespace skep::backup
