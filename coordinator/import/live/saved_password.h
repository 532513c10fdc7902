// The source's password, which is kept in the state directory until the import ends.

#pragma once

#include <cstdint>
#include <string>

#include "coordinator/import/live/source.h"

namespace skep::coordinator::live_import {

/// Returns an empty secret if none is saved for this source.
Secret saved_password(const Source& source, const std::string& state_dir);

/// Lets the operator repeat an interrupted copy without giving the password again.
Result<void> save_password(const Source& source, const std::string& state_dir);
/// Removes all passwords but that of the spec with this `id`.
Result<void> forget_other_passwords(const std::string& state_dir, std::uint64_t id);

}  // namespace skep::coordinator::live_import
