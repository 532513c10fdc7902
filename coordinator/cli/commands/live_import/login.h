// Obtains the source's password and CA.

#pragma once

#include <string>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/import/live/source.h"

namespace skep::coordinator::live_import {

/// Adds --ca-file and the password to `source`. The password comes from --password-file, the URL,
/// save_password() or a prompt, in that order. Fails with Code::Invalid.
Result<Source> complete_login(Source source, const ImportOptions& options,
                              const std::string& state_dir);

}  // namespace skep::coordinator::live_import
