// The tables through which the members' services agree on the backup node, and share their
// progress. Rows are keyed by the state UUID, so those in restored data do not count.

#pragma once

#include <optional>

#include "agent/backup/schedule/election.h"
#include "common/sql.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

inline constexpr Duration kJobLease = std::chrono::minutes(5);

class RoleTables {
 public:
  virtual ~RoleTables() = default;

  /// Returns nullopt if the member is stopped, joining, or outside the cluster's Primary view.
  /// Fails if that is not known, for example because the server has too many connections.
  /// A failure of only the tables is in MemberView::table_error.
  virtual Result<std::optional<MemberView>> read() = 0;

  /// Only the next read() shows whether a RoleChange::Take has won.
  virtual Result<void> write(RoleChange change, const MemberView& view, const Candidate& self) = 0;

  /// Progress::has_job counts only for kJobLease, in case the service dies. Without a job, each
  /// call also changes MemberView::heartbeat.
  virtual Result<void> publish(const Progress& progress) = 0;
};

/// Uses the node's own member, and replaces tables that are not intact.
class SqlRoleTables final : public RoleTables {
 public:
  explicit SqlRoleTables(const protocol::BackupSettings& settings)
      : socket_(settings.paths.socket), node_(settings.node), state_uuid_(settings.state_uuid) {}

  Result<std::optional<MemberView>> read() override;
  Result<void> write(RoleChange change, const MemberView& view, const Candidate& self) override;
  Result<void> publish(const Progress& progress) override;

 private:
  Result<std::vector<SqlRow>> read_roles(bool synced);
  NodeId read_writer();
  Result<void> execute(const std::vector<std::string>& statements);
  Result<std::vector<SqlRow>> query(const std::string& statement) const;

  std::string socket_;
  NodeId node_;
  std::string state_uuid_;
  NodeId writer_;
  int reads_until_check_ = 0;
};

/// Returns ArchivedRun::last as it was last published, or 0. Fails like run_sql().
Result<std::uint64_t> read_archived_sequence(const protocol::BackupSettings& settings);

}  // namespace skep::backup
