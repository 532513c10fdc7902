#include "agent/backup/service/candidacy.h"

#include "agent/backup/archive/missing_write.h"
#include "agent/backup/jobs/run_job.h"
#include "common/log.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

using protocol::BackupActivity;

/// Shorter failures of the tables are normal while a member starts, stops or is backed up.
constexpr Duration kTableFailureGrace{60'000};
/// After tables have failed for this long, the work goes on without them.
constexpr Duration kTableFallbackTime{20'000};
/// Once another member has archived for this long, the archive ends within this one's binlogs.
constexpr Duration kArchiveRecoveryTime{60'000};
constexpr Duration kRepositoryProbeInterval{15'000};
constexpr Duration kProgressInterval{20'000};

/// Returns whether another node might succeed where this one has failed.
bool depends_on_node(ReasonCode reason) {
  using namespace Reason;
  return reason == RepositoryUnreachable || reason == RepositoryNotMounted ||
         reason == RepositoryUntrusted || reason == RepositoryAccessDenied ||
         reason == RepositoryFailed || reason == RepositoryStalled;
}

Error table_error(const NodeId& node, const Error& cause) {
  return {Code::Unavailable,
          "the table that names the backup node cannot be used",
          Reason::BackupNodeUnknown,
          {.cause = "Its member fails the statements on the tables in the schema `skep`.",
           .evidence = {cause.message},
           .fix = {"skep why " + node.value}}};
}

}  // namespace

Candidate Candidacy::self() const {
  const protocol::BackupProblem* problem = problems_.find(BackupActivity::Repository);
  return {.node = settings_.node,
          .no_repository = problem != nullptr && depends_on_node(problem->reason),
          .cannot_archive = archive_stalled_at_.has_value(),
          .standby = settings_.standby};
}

void Candidacy::step(bool busy) {
  const Candidate published = self();
  const auto settled = update_role(busy);
  table_problems_.record(BackupActivity::Service,
                         settled ? Result<void>{} : table_error(settings_.node, settled.error()),
                         clock_.now());
  publish_heartbeat();
  // Archiving needs only files, so it continues while the member does not answer.
  if (backup_node_) backup_node_->archive(*view_);
  if (!self().no_repository) {
    last_summary_.reset();
  } else if (backup_node_ && backup_node_->summary()) {
    last_summary_ = backup_node_->summary();
  }
  reassess_drawbacks();
  if (!backup_node_) look_for_missing_write();
  publish_progress(busy);
  if (backup_node_ && !busy && settled.value_or(is_without_tables()) && self() == published)
    backup_node_->schedule(*view_);
}

void Candidacy::look_for_missing_write() {
  if (!view_ || view_->table_error || view_->archived == checked_run_) return;
  const auto found = find_missing_write(repository_, settings_.paths.volume + "/data",
                                        settings_.domain(), settings_.state_uuid, view_->archived);
  if (!found || (*found && !repository_.add(**found))) return;
  checked_run_ = view_->archived;
  if (*found) gap_ = (*found)->sequence;
}

void Candidacy::publish_progress(bool busy) {
  if (!view_ || !view_->synced || view_->table_error) return;
  const Progress progress{.archived = backup_node_ ? backup_node_->run() : ArchivedRun{},
                          .gap = gap_,
                          .has_job = busy && !backup_node_};
  const Duration age = clock_.now().tick - progress_published_at_;
  const bool has_advanced =
      progress.archived.last != 0 && progress.archived.last != progress_.archived.last;
  const bool due = progress.has_job != progress_.has_job || progress.gap != progress_.gap ||
                   ((progress.has_job || has_advanced) && age >= kProgressInterval);
  if (!due || !tables_.publish(progress)) return;
  if (backup_node_) backup_node_->start_next_run();
  progress_ = progress;
  progress_published_at_ = clock_.now().tick;
  if (backup_node_) heartbeat_at_ = progress_published_at_;
}

/// It comes before the work with the repository, so that even a new holder has one to fall silent.
/// On a busy cluster, publish_progress() gets there first.
void Candidacy::publish_heartbeat() {
  if (!backup_node_) return heartbeat_at_.reset();
  const Tick now = clock_.now().tick;
  if (view_->table_error || (heartbeat_at_ && now - *heartbeat_at_ < Election::kHeartbeatInterval))
    return;
  heartbeat_at_ = now;
  (void)tables_.publish({.gap = progress_.gap});
}

Result<bool> Candidacy::update_role(bool busy) {
  auto view = tables_.read();
  if (!view) {
    if (view_) view_->synced = false;  // No job starts on a member that does not answer.
    return view.error();
  }
  view_ = std::move(*view);
  set_role(should_have_role());
  if (!view_ || view_->table_error) {
    election_ = {};
    return view_ ? Result<bool>(*view_->table_error) : true;
  }
  const auto change = election_.next(*view_, self(), busy, clock_.now().tick);
  if (!change) return true;
  if (change == RoleChange::Resign) backup_node_->flush();
  RETURN_IF_ERROR(tables_.write(*change, *view_, self()));
  if (change == RoleChange::Resign) set_role(false);
  return false;
}

bool Candidacy::is_without_tables() const {
  const protocol::BackupProblem* problem = table_problems_.find(BackupActivity::Service);
  return problem != nullptr && clock_.now().utc >= problem->since + kTableFallbackTime;
}

bool Candidacy::should_have_role() const {
  if (!view_) return false;
  if (view_->holder == settings_.node) return true;
  if (view_->find(view_->holder) != nullptr) return false;
  if (is_without_tables()) return backup_node_ || view_->is_first;
  return backup_node_ && view_->table_error;
}

void Candidacy::set_role(bool has_role) {
  if (has_role == backup_node_.has_value()) return;
  log::info(has_role ? "backup_role_taken" : "backup_role_ended");
  if (has_role) {
    backup_node_.emplace(settings_, repository_, problems_, clock_);
    return;
  }
  if (!view_) backup_node_->flush();  // There may be no successor.
  backup_node_.reset();
  problems_.forget(BackupActivity::Archive);
}

void Candidacy::reassess_drawbacks() {
  const Tick now = clock_.now().tick;
  if (backup_node_) {
    const protocol::BackupProblem* problem = problems_.find(BackupActivity::Archive);
    // A prune locks out all members alike.
    const bool keeps_failing =
        problem != nullptr && problem->failures > 1 && problem->reason != Reason::RepositoryLocked;
    if (keeps_failing || (problem != nullptr && problem->reason == Reason::BinlogGap))
      archive_stalled_at_ = now;
    if (problem == nullptr && backup_node_->is_connected()) archive_stalled_at_.reset();
    return;
  }
  if (archive_stalled_at_) {
    const Candidate* holder = view_ ? view_->find(view_->holder) : nullptr;
    if (holder == nullptr || holder->cannot_archive) archive_stalled_at_ = now;
    if (now >= *archive_stalled_at_ + kArchiveRecoveryTime) archive_stalled_at_.reset();
  }
  if (!self().no_repository) return problems_.forget(BackupActivity::Repository);
  if (now < probe_at_) return;
  const auto catalog = repository_.catalog();
  probe_at_ = clock_.now().tick + kRepositoryProbeInterval;
  // An empty location does not show that the node could write there.
  if (!catalog && catalog.error().reason == Reason::RepositoryNotFound) return;
  problems_.record(BackupActivity::Repository, catalog ? Result<void>{} : catalog.error(),
                   clock_.now());
}

void Candidacy::withdraw() {
  if (view_) (void)tables_.write(RoleChange::Withdraw, *view_, self());
}

void Candidacy::flush() {
  if (backup_node_) return backup_node_->flush();
  if (const auto view = tables_.read(); !view || !*view)
    (void)flush_archive(repository_, settings_);
}

protocol::BackupStatus Candidacy::status() const {
  protocol::BackupStatus status{.problems = problems_.list()};
  const protocol::BackupProblem* tables = table_problems_.find(BackupActivity::Service);
  if (tables != nullptr && clock_.now().utc >= tables->since + kTableFailureGrace) {
    status.problems.push_back(*tables);
  }
  if (backup_node_) backup_node_->add_status(status);
  if (!status.repository) status.repository = last_summary_;
  return status;
}

}  // namespace skep::backup
