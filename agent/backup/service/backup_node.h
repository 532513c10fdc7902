// The work of the backup node: it archives binlogs, and submits the jobs that are due.

#pragma once

#include <optional>

#include "agent/backup/archive/archiver.h"
#include "agent/backup/schedule/scheduler.h"
#include "agent/backup/schedule/trials.h"
#include "agent/backup/service/job_runner.h"

namespace skep::backup {

/// One object lasts as long as the node has the role. Its calls block on the repository.
class BackupNode {
 public:
  /// The arguments must outlive the object. The outcomes of BackupActivity::Repository and Archive
  /// go to `problems`. `settings` may change between calls, except for repository and timeline.
  BackupNode(const protocol::BackupSettings& settings, Repository& repository, Problems& problems,
             const Clock& clock);

  /// Reads the catalog and uploads new transactions, each if it is due.
  void archive(const MemberView& view);
  /// Submits at most one job. Call it only while this node has none and no better candidate is left
  /// to try, because a failure to continue the archive then counts as a gap.
  void schedule(const MemberView& view);
  /// Uploads the remaining transactions, unless archiving is failing.
  void flush();

  void on_finished(const FinishedJob& job);
  /// Reads the catalog again at the next archive().
  void invalidate_catalog() { catalog_read_at_.reset(); }

  /// Returns whether this member has found the end of the archive in its own binlogs.
  bool is_connected() const { return archiver_.status().complete_until.has_value(); }
  const ArchivedRun& run() const { return archiver_.run(); }
  void start_next_run() { archiver_.start_next_run(); }
  void add_status(protocol::BackupStatus& status) const;
  const std::optional<protocol::RepositorySummary>& summary() const { return summary_; }

 private:
  bool read_catalog();
  void summarize();
  bool has_gap() const;

  const protocol::BackupSettings& settings_;
  Repository& repository_;
  Problems& problems_;
  const Clock& clock_;
  Now started_;
  Archiver archiver_;
  Scheduler scheduler_;

  Catalog catalog_;
  std::optional<Tick> catalog_read_at_;
  Tick archive_at_{};
  bool has_binlog_ = false;             // The member writes binlogs, and they are to be archived.
  std::optional<Utc> archiving_since_;  // Set if there is also a backup for them to follow.
  bool gap_confirmed_ = false;
  bool had_job_elsewhere_ = false;
  std::uint64_t announced_gap_ = 0;

  // Derived from the catalog.
  std::optional<protocol::RepositorySummary> summary_;
  bool needs_first_backup_ = false;
  bool prunable_ = false;
  std::optional<DueReplay> next_replay_;
  std::optional<Utc> next_read_;
};

}  // namespace skep::backup
