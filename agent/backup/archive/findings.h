// Records in the repository what a restore has shown, so that it outlives the job and counts for
// all nodes. catalog/evidence.h draws the conclusions.

#pragma once

#include <cstdint>
#include <functional>

#include "agent/backup/archive/resolve.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

/// A new cluster can try the backups of its predecessor, but records nothing in its repository.
///
/// The methods that receive an error return it, with what they have learned. They record only what
/// would fail on any node at any time, which a lack of space or an unreachable server would not.
class Findings {
 public:
  /// `progress` receives the size of the segments that were read to find damage.
  Findings(Repository& repository, const protocol::BackupSettings& settings, const Clock& clock,
           std::function<void(Bytes)> progress)
      : repository_(repository),
        settings_(settings),
        clock_(clock),
        progress_(std::move(progress)) {}

  bool may_record(const Catalog& catalog) const;

  /// Like resolve_target(), and records its failure.
  Result<RestorePlan> resolve(const Catalog& catalog, const protocol::RestoreTarget& target);

  /// The backup itself could not be downloaded, prepared or checked.
  Error backup_failed(const BackupRecord& backup, Error error);

  /// The way from `backup` to the GTID sequence number `last` has ended after `applied`.
  Error replay_failed(const BackupRecord& backup, std::uint64_t applied, std::uint64_t last,
                      Error error);

  /// These fail like the repository.
  Result<void> replay_passed(const Catalog& catalog, const RestorePlan& plan, std::uint64_t last);
  Result<void> verification_passed(const Catalog& catalog, VerificationRecord record);

 private:
  /// Returns whether any segment on the way is damaged that was not known to be.
  Result<bool> find_damage(Catalog& catalog, const BackupRecord& backup, std::uint64_t last);

  Repository& repository_;
  const protocol::BackupSettings& settings_;
  const Clock& clock_;
  std::function<void(Bytes)> progress_;
};

}  // namespace skep::backup
