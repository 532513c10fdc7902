// Reads a file that `skep state export` has written.

#pragma once

#include <string>

#include "coordinator/runtime/state/state_file.h"

namespace skep::coordinator {

/// Prompts for the passphrase of an encrypted export, unless `passphrase_file` is set.
Result<StateFile> read_export(const std::string& file, const std::string& passphrase_file);

}  // namespace skep::coordinator
