// Connects the user's terminal to a VM's serial console.

#pragma once

#include <string>

#include "common/result.h"

namespace skep::coordinator::local {

/// Blocks until the VM exits or the user types Ctrl-], then restores the terminal's settings.
Result<void> attach_terminal(const std::string& socket_path);

}  // namespace skep::coordinator::local
