#include "coordinator/policy/spec/backup_spec.h"

namespace skep::coordinator {
namespace {

/// The ledger forgets old operations, but only long after the backup that this one calls for.
OperationId last_resync(const PolicyInput& input) {
  OperationId last = 0;
  for (const Operation& operation : input.state.get(fact::kFinishedOperations)) {
    if (std::holds_alternative<ResyncParams>(operation.params) &&
        operation.state == OperationState::Succeeded)
      last = operation.id;
  }
  return last;
}

}  // namespace

protocol::BackupSpec build_backup_spec(const PolicyInput& input,
                                       const ProviderEnvironment& provider) {
  const BackupConfig& backup = input.config.backup;
  protocol::RepositoryAccess access = backup.access;
  if (access.location.empty()) access.location = provider.backup_repository;
  if (!backup.enabled || access.location.empty() || access.password.empty()) return {};
  access.append_only = backup.append_only;
  return {.repository = access,
          .schedule = backup.schedule,
          .keep = backup.keep,
          .archive_binlogs = backup.binlog.enabled,
          .replays = backup.replay,
          .max_local_binlogs = backup.binlog.max_local_size,
          .restored_backup = input.state.get(fact::kRestoredBackup),
          .last_resync = last_resync(input)};
}

}  // namespace skep::coordinator
