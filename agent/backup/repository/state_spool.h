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

/// Returns the newest readable state that claims to be sealed to `key_id`, apart from the `skip`
/// newest of all. Only the coordinator can tell whether it is forged. Fails with
/// Reason::StateNotInRepository if there is no state, and with RecoveryKeyMismatch if none fits.
Result<protocol::SealedState> fetch_state(Repository& repository, const std::string& key_id,
                                          std::uint64_t skip = 0);

}  // namespace skep::backup
