// The commands that write a copy to standard output on its node. Neither changes the copy.

#pragma once

#include <string>
#include <vector>

#include "coordinator/set_aside/copies.h"

namespace skep::coordinator::set_aside {

std::vector<std::string> tar_argv(const Copy& copy);

/// Dumps `tables` of `database`. Without tables it dumps the database, and without that all
/// databases but MariaDB's and Skep's own. The dump drops no table, and only the last kind has USE.
std::vector<std::string> dump_argv(const Copy& copy, const std::string& database,
                                   const std::vector<std::string>& tables);

}  // namespace skep::coordinator::set_aside
