#include "agent/backup/service/backup_node.h"

#include <algorithm>

#include "agent/backup/catalog/listing.h"
#include "agent/backup/catalog/summary.h"
#include "agent/backup/restic/reports.h"
#include "agent/backup/retention/retention.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

using protocol::BackupActivity;

/// Only the catalog shows what other nodes have added, or that another cluster has taken over.
constexpr Duration kCatalogLifetime = std::chrono::minutes(5);
/// When the repository changes, two nodes can believe for a second or two that they have the role.
constexpr Duration kRoleSettleTime{4'000};
/// A job starts only on a catalog that is newer than this.
constexpr Duration kFreshCatalogAge{60'000};

}  // namespace

BackupNode::BackupNode(const protocol::BackupSettings& settings, Repository& repository,
                       Problems& problems, const Clock& clock)
    : settings_(settings),
      repository_(repository),
      problems_(problems),
      clock_(clock),
      started_(clock.now()),
      archiver_(repository, settings.paths.volume + "/data", settings.state_uuid),
      scheduler_(clock.now()) {}

bool BackupNode::read_catalog() {
  invalidate_catalog();
  if (!problems_.may_try(BackupActivity::Repository, clock_.now().tick)) return false;
  const bool is_settled = clock_.now().tick >= started_.tick + kRoleSettleTime;
  auto catalog = repository_.claim(claimant_of(settings_), is_settled);
  if (!is_settled && !catalog && catalog.error().reason == Reason::RepositoryNotFound) return false;
  const Now now = clock_.now();
  problems_.record(BackupActivity::Repository, catalog ? Result<void>{} : catalog.error(), now);
  if (!catalog) return false;
  catalog_ = std::move(*catalog);
  catalog_read_at_ = now.tick;
  prunable_ = !plan_retention(catalog_, settings_, now.utc).empty();
  next_replay_ = next_replay(catalog_, settings_, now.utc);
  next_read_ = next_read_time(catalog_, settings_, now.utc);
  return true;
}

void BackupNode::archive(const MemberView& view) {
  if (std::exchange(announced_gap_, view.gap) != view.gap) invalidate_catalog();
  const Tick start = clock_.now().tick;
  const bool due = start >= archive_at_ && problems_.may_try(BackupActivity::Archive, start);
  if (catalog_read_at_ && !due) return;
  const bool stale = !catalog_read_at_ || start >= *catalog_read_at_ + kCatalogLifetime ||
                     problems_.find(BackupActivity::Archive) != nullptr;
  if (stale && !read_catalog()) return;

  const Now now = clock_.now();
  archive_at_ = std::chrono::floor<std::chrono::seconds>(start) + kArchiveInterval;
  has_binlog_ = settings_.backup.archive_binlogs && view.has_binlog;
  const auto has_gtid = [&](const BackupRecord& backup) {
    return backup.position.uuid == settings_.state_uuid && !backup.gtid.empty();
  };
  if (has_binlog_ && std::ranges::any_of(catalog_.backups, has_gtid)) {
    if (!archiving_since_) archiving_since_ = now.utc;
    const auto archived = archiver_.step(catalog_, now);
    problems_.record(BackupActivity::Archive, archived, clock_.now());
    if (archived && archiver_.has_backlog()) archive_at_ = start;
  } else {
    archiving_since_.reset();
    problems_.forget(BackupActivity::Archive);
  }
  gap_confirmed_ = gap_confirmed_ && has_gap();
  summarize();
}

bool BackupNode::has_gap() const {
  const protocol::BackupProblem* problem = problems_.find(BackupActivity::Archive);
  return problem != nullptr && problem->reason == Reason::BinlogGap;
}

void BackupNode::summarize() {
  const Utc now = clock_.now().utc;
  const protocol::BackupList list = list_backups(catalog_);
  needs_first_backup_ = needs_first_backup(list, settings_, has_binlog_);
  summary_ = summarize_repository(list, settings_, now);
  auto& range = summary_->range;
  if (range && !range->is_cut_short && !has_gap())
    range->to = std::max(range->to, archiver_.status().complete_until.value_or(Utc{}));
  if (gap_confirmed_) summary_->last_gap = {.from = range ? range->to : now};
  // Trials that an earlier version did not make are due, but not overdue.
  if (next_replay_) summary_->next_replay = std::max(next_replay_->time, started_.utc);
  if (next_read_) summary_->next_read = std::max(*next_read_, started_.utc);
}

void BackupNode::schedule(const MemberView& view) {
  if (std::exchange(had_job_elsewhere_, view.has_job_elsewhere) && !view.has_job_elsewhere)
    invalidate_catalog();
  if (!catalog_read_at_ || view.has_job_elsewhere) return;
  if (has_gap() && !std::exchange(gap_confirmed_, true)) summarize();
  const Now now = clock_.now();
  const auto job = scheduler_.next({.settings = settings_,
                                    .view = view,
                                    .summary = *summary_,
                                    .needs_first_backup = needs_first_backup_,
                                    .prunable = prunable_,
                                    .now = now,
                                    .segments = catalog_.segments.size(),
                                    .backup_to_replay = next_replay_ ? next_replay_->backup : ""});
  if (!job) return;
  if (now.tick > *catalog_read_at_ + kFreshCatalogAge) return invalidate_catalog();
  if (const auto queued = JobSpool(settings_.paths).submit(*job); !queued)
    scheduler_.on_finished(*job, queued, now);
}

void BackupNode::flush() {
  if (archiving_since_ && problems_.list().empty()) (void)archiver_.flush(catalog_, clock_.now());
}

void BackupNode::on_finished(const FinishedJob& job) {
  scheduler_.on_finished(job.request, job.outcome, clock_.now());
  invalidate_catalog();
}

void BackupNode::add_status(protocol::BackupStatus& status) const {
  status.is_backup_node = true;
  status.repository = summary_;
  if (archiving_since_) {
    const Utc complete_until = archiver_.status().complete_until.value_or(*archiving_since_);
    status.archive_lag = std::max(Duration{0}, clock_.now().utc - complete_until);
  }
  std::ranges::copy(scheduler_.problems(), std::back_inserter(status.problems));
  if (catalog_.unreadable.empty()) return;
  // All other work goes on with the records that can be read.
  const Error error = unreadable_snapshots_error(catalog_.unreadable);
  status.problems.push_back({.activity = BackupActivity::Prune,
                             .since = clock_.now().utc,
                             .failures = 2,
                             .reason = error.reason,
                             .message = error.message,
                             .explanation = error.explanation});
}

}  // namespace skep::backup
