// The tables skep.backup_node and skep.backup_candidate, through which the members' services agree
// on the backup node. Rows are keyed by the state UUID, so those in restored data do not count.

#pragma once

#include <optional>

#include "agent/backup/plan/election.h"
#include "protocol/backup_settings.h"

namespace skep::backup {

class RoleTables {
 public:
  virtual ~RoleTables() = default;

  /// Returns nullopt if the member is stopped, joining, or outside the cluster's Primary view.
  /// Fails if that is not known, for example because the server has too many connections.
  virtual Result<std::optional<MemberView>> read() = 0;

  /// Only the next read() shows whether a RoleChange::Take has won.
  virtual Result<void> write(RoleChange change, const MemberView& view, const Candidate& self) = 0;
};

/// Uses the node's own member, and creates missing tables.
class SqlRoleTables final : public RoleTables {
 public:
  explicit SqlRoleTables(const protocol::BackupSettings& settings)
      : socket_(settings.paths.socket), state_uuid_(settings.state_uuid) {}

  Result<std::optional<MemberView>> read() override;
  Result<void> write(RoleChange change, const MemberView& view, const Candidate& self) override;

 private:
  std::string socket_;
  std::string state_uuid_;
};

}  // namespace skep::backup
