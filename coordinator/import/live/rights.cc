#include "coordinator/import/live/rights.h"

#include <fmt/format.h>

#include "common/job_account.h"
#include "common/sha256.h"
#include "common/strings.h"
#include "coordinator/remote/commands.h"

namespace skep::coordinator::live_import {
namespace {

// Timestamps are left out, because they can differ between members.
constexpr std::string_view kSelectRights = R"(
SELECT User, Host, JSON_REMOVE(Priv, '$.password_last_changed', '$.version_id')
  FROM mysql.global_priv WHERE {0};
SELECT User, Host, db.* FROM mysql.db WHERE {0};
SELECT User, Host, Db, Table_name, Table_priv FROM mysql.tables_priv WHERE {0};
SELECT User, Host, Db, Table_name, Column_name, Column_priv FROM mysql.columns_priv WHERE {0};
SELECT User, Host, Db, Routine_name, Routine_type, Proc_priv FROM mysql.procs_priv WHERE {0};
SELECT User, Host, Proxied_user, Proxied_host FROM mysql.proxies_priv WHERE {0};
SELECT User, Host, Role, Admin_option FROM mysql.roles_mapping WHERE {0})";

}  // namespace

Result<Rights> read_rights(const Members& members) {
  const std::string lasting =
      fmt::format("NOT (Host = 'localhost' AND User RLIKE '^{}$')", kJobUserPattern);
  Rights rights;
  const std::string sql = fmt::format(kSelectRights, lasting);
  for (const auto& rows :
       in_parallel(members, [&](const Member& each) { return each.query(sql); })) {
    RETURN_IF_ERROR(rows);
    for (const SqlRow& row : *rows) {
      // A replica that creates a role is recorded as its administrator, without a name.
      if (row.size() < 2 || (row[0].empty() && row[1].empty())) continue;
      rights.insert(sha256(join(row, "\t")) + " " + row[0] + (row[1].empty() ? "" : "@" + row[1]));
    }
  }
  return rights;
}

std::set<std::string> accounts_with_new_rights(const Rights& before, const Rights& after) {
  std::set<std::string> accounts;
  for (const std::string& entry : after) {
    if (!before.contains(entry)) accounts.insert(entry.substr(entry.find(' ') + 1));
  }
  return accounts;
}

}  // namespace skep::coordinator::live_import
