// The recovery key, which opens the coordinator's state in the backup repository.

#pragma once

#include <string>

#include "common/result.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/state/state_file.h"

namespace skep::coordinator {

/// Makes recovery.key beside skep.yaml the key that the state is sealed to. If there has never been
/// one, generates it and prints what to keep off-site. Does nothing without backups.
Result<void> ensure_recovery_key(const ClusterContext& context);

/// Returns the newest state in the repository that the key in `key_file` opens. Changes
/// nothing. Fails with Reason::RecoveryKeyInvalid, RecoveryKeyMismatch, StateNotInRepository,
/// DecryptionFailed, or an error of the repository.
Result<StateFile> fetch_saved_state(const ClusterContext& context, const std::string& key_file);

/// For `skep restore --recovery-key`: takes the users' passwords, the client CA and the recovery
/// key over from `saved`, and prints what it did. Call it before any machine is set up. Idempotent.
Result<void> recover_credentials(const ClusterContext& context, const StateFile& saved);

}  // namespace skep::coordinator
