// Builds package manager commands that never prompt, and that keep modified configuration files.

#pragma once

#include <string>
#include <vector>

#include "agent/effects/effect.h"

namespace skep::agent::packages {

/// Runs `argv` with the environment and the timeouts of a package transaction.
RunTool package_tool(std::vector<std::string> argv);
/// Runs apt-get with `arguments`. It waits up to four minutes for dpkg's lock.
RunTool apt_get(const std::vector<std::string>& arguments);
/// Fetches the package lists, and touches kListStampPath if all of them arrived.
RunTool update_apt_lists();
/// Finishes an interrupted dpkg run. It may then fail on a missing dependency, which apt repairs.
RunTool configure_unpacked();

}  // namespace skep::agent::packages
