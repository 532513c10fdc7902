// The sessions of an import.

#pragma once

#include <chrono>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "coordinator/import/dump/findings.h"
#include "coordinator/remote/sql_session.h"

namespace skep::coordinator {

/// One statement can take hours, for example if it adds an index.
inline constexpr Duration kImportStatementTimeout = std::chrono::weeks(1);

/// A new session has read this many lines of input.
inline constexpr int kImportSetupLines = 2;

/// Returns one grant for each database.
Grants grants_on(const std::set<std::string>& databases, std::string_view privileges);

/// Returns `privileges` on the databases that the dump changes, and the right to read the others
/// that it refers to.
Grants import_grants(const dump::Findings& findings, std::string_view privileges);

/// Opens a session with a job account. Fails with Code::Refused if the server takes one of the
/// grants for a grant on a system database, as it can with lower_case_table_names.
Result<std::unique_ptr<SqlSession>> open_import_session(const InContainer& member,
                                                        const Grants& grants);

/// Returns MariaDB's error number, such as "1146", from the error of a session.
std::string error_number(const Error& error);

}  // namespace skep::coordinator
