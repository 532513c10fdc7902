// Proves that a backup restores, and records the outcome in the repository.

#include "agent/backup/jobs/jobs.h"
#include "agent/backup/jobs/restored_copy.h"
#include "agent/backup/plan/verification.h"
#include "common/strings.h"
#include "protocol/mariadb/gtid.h"

namespace skep::backup {
namespace {

RestorePlan plan_trial(const Catalog& catalog, const BackupRecord& backup) {
  RestorePlan plan{.backup = backup, .segments = sample_segments(catalog, backup)};
  if (!plan.segments.empty()) {
    const SegmentRecord& end = plan.segments.back();
    plan.gtid = to_string(protocol::Gtid{end.domain, end.server_id, end.last});
  }
  return plan;
}

Result<protocol::BackupJobResult> check_copy(const JobContext& job, const RestorePlan& plan,
                                             RestoredCopy copy) {
  RETURN_IF_ERROR(check_position(copy, plan.backup));
  RETURN_IF_ERROR(roll_forward(job, plan, copy));
  ASSIGN_OR_RETURN(const auto tables, check_tables(job, copy));
  auto result = describe_backup(plan.backup);
  result.tables = tables;
  result.transactions = copy.result.transactions;
  return result;
}

}  // namespace

Result<protocol::BackupJobResult> verify_backup(const JobContext& job) {
  job.progress("connecting", {}, {});
  ASSIGN_OR_RETURN(const auto catalog, job.repository.catalog());
  ASSIGN_OR_RETURN(const auto backup, choose_backup_to_verify(catalog, job.request.target.backup));
  RETURN_IF_ERROR(check_may_restore(catalog, job.settings.cluster_name));

  const RestorePlan plan = plan_trial(catalog, backup);
  const Tick started = SystemClock().now().tick;
  auto copy = restore_copy(job, plan);
  const Duration restore_time = SystemClock().now().tick - started;
  const bool downloaded = copy.has_value();
  auto result = copy ? check_copy(job, plan, std::move(*copy)) : copy.error();
  if (!result && !counts_against_backup(result.error(), downloaded)) return result;
  // A new cluster can try the backups of its predecessor, but must not write to its repository.
  const OwnerRecord* owner = catalog.owner();
  if (owner == nullptr || owner->cluster != job.settings.cluster) return result;
  job.progress("recording", {}, {});
  const auto recorded = job.repository.add(VerificationRecord{
      .backup = backup.id(),
      .passed = result.has_value(),
      .message = result ? plural(result->tables, "table") + " checked, " +
                              plural(result->transactions, "transaction") + " replayed"
                        : result.error().message,
      .restore_time = restore_time});
  if (result && !recorded) return Error(recorded.error()).within("record the verification");
  return result;
}

}  // namespace skep::backup
