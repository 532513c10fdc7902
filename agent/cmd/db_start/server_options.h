// Reads the option file that the agent mounts into the container.

#pragma once

#include <string>
#include <vector>

#include "agent/cmd/db_start/safe_files.h"
#include "common/strings.h"

namespace skep::agent::db_start {

/// Returns the lines of the file, or none if it does not exist.
inline std::vector<std::string> read_server_options() {
  return split_lines(read_regular_file("/etc/mysql/conf.d/skep.cnf").value_or(""));
}

}  // namespace skep::agent::db_start
