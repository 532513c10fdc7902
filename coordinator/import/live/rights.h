// Finds the rights that replication has added. The import cannot list those in advance: it runs
// whatever the source logs, with all privileges.

#pragma once

#include <set>
#include <string>

#include "coordinator/import/live/member.h"

namespace skep::coordinator::live_import {

/// One entry for each row of the grant tables: a hash of the row, a space, and "user@host".
using Rights = std::set<std::string>;

/// Returns what any member has in its tables, even if it takes effect only after a restart.
Result<Rights> read_rights(const Members& members);

/// Returns the accounts and roles that have a row which is not in `before`.
std::set<std::string> accounts_with_new_rights(const Rights& before, const Rights& after);

}  // namespace skep::coordinator::live_import
