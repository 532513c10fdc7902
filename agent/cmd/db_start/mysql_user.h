// The user that runs MariaDB. All functions exit the program on any error.

#pragma once

#include "agent/cmd/db_start/safe_files.h"

namespace skep::agent::db_start {

/// Gives the container's user `mysql` the ID in kDatabaseUserVariable, if that is set. The name has
/// to resolve, because SST logs in through the unix_socket plugin.
void assign_mysql_id();

/// Returns the IDs of the container's user `mysql`.
Owner find_mysql_user();

/// Gives up root permanently. Images have no tool for this in common: UBI lacks setpriv.
void become_mysql_user();

}  // namespace skep::agent::db_start
