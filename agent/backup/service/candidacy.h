// A member's part in the election of the backup node.

#pragma once

#include <optional>

#include "agent/backup/member/role_tables.h"
#include "agent/backup/service/backup_node.h"

namespace skep::backup {

/// Publishes how well the node could do the work, and does it while the node has the role.
class Candidacy {
 public:
  /// The arguments must outlive the object. `settings` may change between calls, except for the
  /// repository and the timeline.
  Candidacy(const protocol::BackupSettings& settings, RoleTables& tables, Repository& repository,
            const Clock& clock)
      : settings_(settings), tables_(tables), repository_(repository), clock_(clock) {}

  /// Call this about every second. `busy` means that the node has unfinished jobs.
  void step(bool busy);
  /// Lets another member take the role at once.
  void withdraw();
  /// Archives what no other service may be left to archive. After `skep down`, the last
  /// transactions are on the member that stopped last, which need not have had the role.
  void flush();

  /// Returns null unless the node has the role.
  BackupNode* backup_node() { return backup_node_ ? &*backup_node_ : nullptr; }
  protocol::BackupStatus status() const;

 private:
  Candidate self() const;
  /// Returns whether the tables needed no change.
  Result<bool> update_role(bool busy);
  /// Returns whether the tables have been failing for too long to wait for them.
  bool is_without_tables() const;
  bool should_have_role() const;
  void set_role(bool has_role);
  void reassess_drawbacks();
  void look_for_missing_write();
  void publish_progress(bool busy);
  void publish_heartbeat();

  const protocol::BackupSettings& settings_;
  RoleTables& tables_;
  Repository& repository_;
  const Clock& clock_;

  Election election_;
  std::optional<MemberView> view_;  // The last one that could be read.
  Problems table_problems_;
  Problems problems_;
  std::optional<BackupNode> backup_node_;
  /// Set while Candidate::cannot_archive is: the last time that no member was known to archive.
  std::optional<Tick> archive_stalled_at_;
  Tick probe_at_{};
  ArchivedRun checked_run_;
  std::uint64_t gap_ = 0;
  Progress progress_;  // What was last published.
  Tick progress_published_at_{};
  std::optional<Tick> heartbeat_at_;  // Set while the node has the role.
  /// Reported while the repository is out of reach, because the successor may never have read it.
  std::optional<protocol::RepositorySummary> last_summary_;
};

}  // namespace skep::backup
