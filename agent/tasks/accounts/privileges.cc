#include "agent/tasks/accounts/privileges.h"

#include <fmt/format.h>

#include <algorithm>

#include "agent/clients/own_table.h"
#include "common/sql.h"
#include "common/strings.h"

namespace skep::agent::tasks::accounts {
namespace {

using protocol::kAllPrivileges;
using protocol::kGrantOption;

std::string target_of(const protocol::GrantSpec& grant) {
  if (grant.database == "*") return "*.*";
  if (grant.table != "*")
    return quote_identifier(grant.database) + "." + quote_identifier(grant.table);
  // At this level, an unescaped "_" would match any character (MariaDB manual, "GRANT").
  std::string pattern;
  for (const char c : grant.database) pattern += c == '_' ? "\\_" : std::string(1, c);
  return quote_identifier(pattern) + ".*";
}

bool includes(const Privilege& whole, const Privilege& part) {
  return whole == part ||
         (whole.target == part.target && whole.name == kAllPrivileges && part.name != kGrantOption);
}

bool covers(const Privileges& all, const Privilege& part) {
  return std::ranges::any_of(all, [&](const Privilege& each) { return includes(each, part); });
}

std::string revoke_statement(const AccountName& account, const Privilege& privilege) {
  return fmt::format("REVOKE {} ON {} FROM {}", privilege.name, privilege.target, to_sql(account));
}

/// MariaDB accepts a grant on a table that does not exist yet only together with CREATE. That
/// privilege is therefore added, and revoked again unless the account has it anyway.
std::vector<std::string> grant_statements(const AccountName& account, const Privilege& privilege,
                                          const Privileges& held) {
  const Privilege create{privilege.target, "CREATE"};
  const bool adds_create = !privilege.target.ends_with('*') && !includes(privilege, create);
  const std::string grant = fmt::format("GRANT {}{} ON {} TO {}", adds_create ? "CREATE, " : "",
                                        privilege.name, privilege.target, to_sql(account));
  if (!adds_create || covers(held, create)) return {grant};
  return {record_statement(account, create), grant, revoke_statement(account, create),
          forget_statement(account, create)};
}

}  // namespace

std::string to_sql(const AccountName& account) {
  return quote_string(account.user) + "@" + quote_string(account.host);
}

Privilege usage() {
  return {"*.*", "USAGE"};
}

Privileges declared_privileges(const std::vector<protocol::GrantSpec>& grants) {
  Privileges all;
  for (const protocol::GrantSpec& grant : grants) {
    for (const std::string& name : grant.privileges) {
      if (name != usage().name) all.insert({target_of(grant), name});
    }
  }
  return all;
}

Privileges parse_grants(const Rows& rows) {
  Privileges all;
  for (const auto& row : rows.rows) {
    const std::string& line = row.front();
    const std::string target = text_between(line, " ON ", " TO ");
    if (target.empty()) continue;
    for (const std::string& name : split(text_between(line, "GRANT ", " ON "), ',')) {
      if (!contains(name, "`") && name != usage().name) all.insert({target, trim(name)});
    }
    if (contains(line, " WITH GRANT OPTION")) all.insert({target, kGrantOption});
  }
  return all;
}

std::string record_statement(const AccountName& account, const Privilege& privilege) {
  return "REPLACE " +
         into_base_table(
             "grants",
             fmt::format("{}, {}, {}, {}", quote_string(account.user), quote_string(account.host),
                         quote_string(privilege.target), quote_string(privilege.name)));
}

std::string forget_statement(const AccountName& account, const Privilege& privilege) {
  return fmt::format(
      "DELETE skep.grants FROM {} WHERE user = {} AND host = {} AND target = {} AND privilege = {}",
      base_table("grants"), quote_string(account.user), quote_string(account.host),
      quote_string(privilege.target), quote_string(privilege.name));
}

std::vector<std::string> privilege_statements(const AccountName& account,
                                              const Privileges& declared,
                                              const Privileges& recorded, Privileges held) {
  std::vector<std::string> statements;
  for (const Privilege& privilege : declared) {
    if (!recorded.contains(privilege)) statements.push_back(record_statement(account, privilege));
  }
  for (const Privilege& privilege : recorded) {
    if (declared.contains(privilege) || privilege == usage()) continue;
    // Revoking what an account does not have is an error.
    const bool had = covers(held, privilege);
    const auto is_part = [&](const Privilege& each) { return includes(privilege, each); };
    if (!covers(declared, privilege) && (std::erase_if(held, is_part) > 0 || had))
      statements.push_back(revoke_statement(account, privilege));
    statements.push_back(forget_statement(account, privilege));
  }
  Privileges held_or_declared = held;
  held_or_declared.insert(declared.begin(), declared.end());
  for (const Privilege& privilege : declared) {
    if (covers(held, privilege)) continue;
    for (const std::string& statement : grant_statements(account, privilege, held_or_declared))
      statements.push_back(statement);
  }
  return statements;
}

}  // namespace skep::agent::tasks::accounts
