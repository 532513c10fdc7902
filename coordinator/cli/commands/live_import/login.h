// Obtains the source's password and CA. The password is kept in the state directory until the end.

#pragma once

#include <string>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/direct/live_import/source.h"

namespace skep::coordinator::live_import {

/// Adds --ca-file and the password to `source`. The password comes from --password-file, the URL,
/// save_password() or a prompt, in that order. Fails with Code::Invalid.
Result<Source> complete_login(Source source, const ImportOptions& options,
                              const std::string& state_dir);

/// Lets the operator repeat an interrupted copy without giving the password again.
Result<void> save_password(const Source& source, const std::string& state_dir);
/// Removes all passwords but that of the spec with this `id`.
Result<void> forget_other_passwords(const std::string& state_dir, std::uint64_t id);

}  // namespace skep::coordinator::live_import
