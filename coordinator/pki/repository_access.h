// The copy of the backup repository's password and login in the state directory. The same file has
// the location, so that they are never sent to another repository.

#pragma once

#include <string>

#include "common/result.h"
#include "protocol/spec/backup.h"

namespace skep::coordinator {

/// Replaces the copy in the state directory `directory`. A password that is replaced stays in
/// secrets/backup_password.*, because older backups may need it.
Result<void> store_repository_access(const std::string& directory,
                                     const protocol::RepositoryAccess& access);

/// The password is empty if there is no copy. The location is empty for the provider's repository.
Result<protocol::RepositoryAccess> read_repository_access(const std::string& directory);

}  // namespace skep::coordinator
