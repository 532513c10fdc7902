// The token that gives access to the console's data. It is stored in the state directory.

#pragma once

#include <string>

#include "common/result.h"
#include "common/secret.h"

namespace skep::coordinator {

/// Fails with Code::NotFound if the file is missing, or too short to be a token.
Result<Secret> read_console_token(const std::string& directory);

/// Stores a new random token with mode 0600, for the owner of `directory`.
Result<void> replace_console_token(const std::string& directory);

/// Creates a token unless there is one.
Result<void> ensure_console_token(const std::string& directory);

/// Returns whether the value of an Authorization header has the token. Reads the file each time, so
/// that a replacement takes effect at once in every process.
bool has_console_token(const std::string& directory, const Secret& authorization);

}  // namespace skep::coordinator
