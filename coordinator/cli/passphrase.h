// Obtains the passphrase of an encrypted state export. It is never an argument or an environment
// variable, which other processes could read.

#pragma once

#include <string>

#include "common/result.h"
#include "common/secret.h"

namespace skep::coordinator {

/// Both return an empty secret if there is nothing to read.
Secret prompt_without_echo(const char* question);
Secret first_line_of_file(const std::string& file);

/// Returns the first line of `file`, which may be a pipe. If `file` is empty, prompts without echo.
/// Fails with Reason::PassphraseRequired if that yields nothing.
Result<Secret> read_passphrase(const std::string& file);

/// Like read_passphrase(), but a prompt asks twice.
Result<Secret> read_new_passphrase(const std::string& file);

}  // namespace skep::coordinator
