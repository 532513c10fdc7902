// Holds the coordinator's sealed state on a node until it is in the repository, so that no command
// has to wait for the repository. In all functions, `directory` is where it is spooled.

#pragma once

#include <string>

#include "agent/backup/repository/repository.h"
#include "protocol/backup/settings.h"
#include "protocol/backup/state.h"

namespace skep::backup {

/// Stores `state` durably, in place of any that is still waiting.
Result<void> spool_state(const std::string& directory, const protocol::SealedState& state);

bool has_spooled_state(const std::string& directory);

/// Uploads and removes the spooled state, if there is one. Fails, and keeps it, unless the cluster
/// already owns the repository: only the backup node initializes and claims it.
Result<void> upload_spooled_state(const std::string& directory, Repository& repository,
                                  const protocol::BackupSettings& settings);

/// Returns the newest state. Fails with Reason::StateNotInRepository if there is none, and with
/// Reason::RecoveryKeyMismatch if it is sealed to another key than `key_id`.
Result<protocol::SealedState> fetch_state(Repository& repository, const std::string& key_id);

}  // namespace skep::backup
