// Turns the rows of grant tables into CREATE USER and GRANT statements.

#pragma once

#include <string>
#include <vector>

#include "coordinator/import/dump/findings.h"
#include "coordinator/import/dump/system_rows.h"
#include "coordinator/import/dump/target.h"

namespace skep::coordinator::dump {

/// Returns the statements that recreate the dumped accounts, roles and privileges, and lists the
/// accounts in `findings`. Reads mysql.global_priv (MariaDB 10.4 and later) and mysql.user (older
/// versions and MySQL). An existing account keeps its password and gains the dumped privileges.
std::vector<std::string> account_statements(const SystemRows& rows, const Target& target,
                                            Findings& findings);

}  // namespace skep::coordinator::dump
