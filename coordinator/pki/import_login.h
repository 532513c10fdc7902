// The login and the settings with which members follow the source of a live import.
//
// The ledger holds no password, so each ImportSpec is a file in the state directory's secrets. It
// is stored before the ledger refers to its ID, and removed afterwards. It also has the source's
// address, so that the password is never sent to another server.

#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "common/result.h"
#include "protocol/spec/live_import.h"

namespace skep::coordinator {

Result<void> store_import_login(const std::string& directory, const protocol::ImportSpec& spec);

/// Returns the specs by their ID. Leaves out what cannot be read: the import then stops and says
/// so, which must not keep the cluster from running.
std::map<std::uint64_t, protocol::ImportSpec> read_import_logins(const std::string& directory);

Result<void> remove_import_logins(const std::string& directory, std::uint64_t except);

}  // namespace skep::coordinator
