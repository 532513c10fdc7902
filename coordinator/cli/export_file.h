// Reads a file that `skep state export` has written.

#pragma once

#include <string>
#include <vector>

#include "coordinator/state/state_file.h"

namespace skep::coordinator {

/// Prompts for the passphrase of an encrypted export, unless `passphrase_file` is set. If the file
/// cannot be decrypted, the error also suggests `alternatives`.
Result<StateFile> read_export(const std::string& file, const std::string& passphrase_file,
                              const std::vector<std::string>& alternatives = {});

}  // namespace skep::coordinator
