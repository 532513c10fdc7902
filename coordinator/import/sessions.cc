#include "coordinator/import/sessions.h"

#include <utility>

#include "common/load_grants.h"
#include "common/strings.h"
#include "coordinator/model/errors.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kLockWaitTimeout = "1205";

// One line. It undoes init_connect, and counts the grants that reach a system database.
constexpr const char* kImportSetup =
    "SET NAMES utf8mb4, sql_mode = DEFAULT, autocommit = 1, max_statement_time = 0,"
    " wait_timeout = 31536000;"
    " SELECT COUNT(*) FROM information_schema.SCHEMA_PRIVILEGES"
    " WHERE GRANTEE = CONCAT(QUOTE(SUBSTRING_INDEX(CURRENT_USER(), '@', 1)), '@''localhost''')"
    " AND TABLE_SCHEMA IN (BINARY 'mysql', 'skep', CONCAT('skep', CHAR(92), '_verify')) LIMIT 1";

}  // namespace

Grants grants_on(const std::set<std::string>& databases, std::string_view privileges) {
  Grants grants;
  grants.reserve(databases.size());
  for (const std::string& name : databases) grants.push_back(grant_on_database(privileges, name));
  return grants;
}

Grants import_grants(const dump::Findings& findings, std::string_view privileges) {
  Grants grants = grants_on(findings.databases, privileges);
  for (std::string& grant : grants_on(findings.read_databases, "SELECT, REFERENCES, EXECUTE"))
    grants.push_back(std::move(grant));
  return grants;
}

Result<std::unique_ptr<SqlSession>> open_import_session(const InContainer& member,
                                                        const Grants& grants) {
  ASSIGN_OR_RETURN(auto session, SqlSession::start(member, grants));
  const auto system_grants = session->query_value(kImportSetup, kImportStatementTimeout);
  if (!system_grants && error_number(system_grants.error()) == kLockWaitTimeout) {
    return with_fix({Code::Unavailable,
                     "cannot create the import's temporary account, because another "
                     "session holds a lock, such as a backup's or FLUSH TABLES WITH READ LOCK"},
                    {"skep top  # shows the longest statements"});
  }
  if (!system_grants) return Error{Code::Unavailable, system_grants.error().message};
  if (*system_grants != "0")
    return Error{Code::Refused, "the server takes one of the databases for mysql or skep"};
  return session;
}

std::string error_number(const Error& error) {
  return text_between(error.message, "ERROR ", " ");
}

}  // namespace skep::coordinator
