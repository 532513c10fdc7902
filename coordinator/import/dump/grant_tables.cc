#include "coordinator/import/dump/grant_tables.h"

#include <algorithm>
#include <map>
#include <utility>

#include "common/sql.h"
#include "common/strings.h"
#include "coordinator/import/dump/account.h"
#include "coordinator/import/dump/privileges.h"

namespace skep::coordinator::dump {
namespace {

std::string account_name(const SystemRow& row) {
  return row["user"] + "@" + row["host"];
}

std::string quote_account(const std::string& user, const std::string& host) {
  return quote_string(user) + "@" + quote_string(host.empty() ? "%" : host);
}

std::string granted_object(const SystemRow& row, const std::string& name_column) {
  return quote_identifier(row["db"]) + "." + quote_identifier(row[name_column]);
}

/// Builds the statements. A grant is ignored unless its account is known.
class AccountScript {
 public:
  void create(const Account& account) {
    const SystemRow& row = account.row;
    std::string& grantee = grantees_[account_name(row)];
    if (!account.is_role()) {
      if (std::ranges::count(account.methods, "ed25519", &Authentication::plugin) > 0)
        statements_.emplace_back("INSTALL PLUGIN IF NOT EXISTS ed25519 SONAME 'auth_ed25519'");
      if (std::ranges::count(account.methods, kSha2Plugin, &Authentication::plugin) > 0 &&
          !contains(statements_, kInstallSha2Plugin))
        statements_.emplace_back(kInstallSha2Plugin);
      grantee = quote_account(row["user"], row["host"]);
      statements_.push_back("CREATE USER IF NOT EXISTS " + grantee + account_options(account));
    } else if (row["user"] == "PUBLIC") {
      grantee = "PUBLIC";
    } else {
      grantee = quote_string(row["user"]);
      statements_.push_back("CREATE ROLE IF NOT EXISTS " + grantee);
    }
    grant(row, account.privileges, "*.*");
  }

  /// Lets a grant apply to an account that the dump does not create.
  void add_existing(const std::string& name) {
    const std::size_t at = name.rfind('@');
    grantees_.emplace(name, quote_account(name.substr(0, at), name.substr(at + 1)));
  }

  void grant(const SystemRow& row, Privileges privileges, const std::string& object) {
    if (privileges.empty()) return;
    const bool has_newer_privilege = std::erase(privileges, "SHOW CREATE ROUTINE") > 0;
    const std::string list = (privileges.empty() ? "USAGE" : join(privileges, ", ")) +
                             (has_newer_privilege ? " /*M!110300 , SHOW CREATE ROUTINE */" : "");
    add(row, "GRANT " + list + " ON " + object + " TO ");
  }

  /// Adds a statement that has the account of `row` between `prefix` and `suffix`.
  void add(const SystemRow& row, const std::string& prefix, const std::string& suffix = "") {
    const auto grantee = grantees_.find(account_name(row));
    if (grantee != grantees_.end()) statements_.push_back(prefix + grantee->second + suffix);
  }

  std::vector<std::string> take() { return std::move(statements_); }

 private:
  std::map<std::string, std::string> grantees_;  // From "user@host" to the name in SQL.
  std::vector<std::string> statements_;
};

std::vector<Account> read_accounts(const SystemRows& rows, Findings& findings) {
  std::vector<Account> accounts;
  for (const SystemRow& row : rows.of("user")) accounts.push_back(account_from_user_table(row));
  for (const SystemRow& row : rows.of("global_priv")) {
    if (auto account = account_from_global_priv(row)) {
      accounts.push_back(std::move(*account));
    } else {
      findings.refusals.push_back(account.error().message);
    }
  }
  return accounts;
}

void add_grants(const SystemRows& rows, AccountScript& script) {
  for (const SystemRow& row : rows.of("db"))
    script.grant(row, privileges_from_columns(row), quote_identifier(row["db"]) + ".*");
  for (const SystemRow& row : rows.of("tables_priv"))
    script.grant(row, privileges_from_set(row["table_priv"]), granted_object(row, "table_name"));
  for (const SystemRow& row : rows.of("columns_priv")) {
    Privileges privileges = privileges_from_set(row["column_priv"]);
    for (std::string& name : privileges) name += " (" + quote_identifier(row["column_name"]) + ")";
    script.grant(row, std::move(privileges), granted_object(row, "table_name"));
  }
  const std::vector<std::string> routine_types{"FUNCTION", "PROCEDURE", "PACKAGE", "PACKAGE BODY"};
  for (const SystemRow& row : rows.of("procs_priv")) {
    if (!contains(routine_types, row["routine_type"])) continue;
    script.grant(row, privileges_from_set(row["proc_priv"]),
                 row["routine_type"] + " " + granted_object(row, "routine_name"));
  }
  for (const SystemRow& row : rows.of("roles_mapping")) {
    script.add(row, "GRANT " + quote_string(row["role"]) + " TO ",
               row["admin_option"] == "Y" ? " WITH ADMIN OPTION" : "");
  }
}

}  // namespace

std::vector<std::string> account_statements(const SystemRows& rows, const Target& target,
                                            Findings& findings) {
  std::vector<Account> accounts = read_accounts(rows, findings);
  AccountScript script;
  for (Account& account : accounts) {
    std::erase_if(account.methods, [&](const Authentication& method) {
      return method.plugin == kSha2Plugin && !target.has_sha2_plugin;
    });
    const std::string name = account.is_role() ? account.row["user"] : account_name(account.row);
    if (target.protects(account.row["user"])) {
      findings.protected_accounts.insert(name);
      continue;
    }
    script.create(account);
    findings.accounts.insert(name);
    if (account.methods.empty()) findings.needs_password.insert(name);
  }
  for (const std::string& name : target.accounts) {
    if (!target.protects(name.substr(0, name.rfind('@')))) script.add_existing(name);
  }
  add_grants(rows, script);
  for (const SystemRow& row : rows.of("proxies_priv")) {
    // Galera does not replicate this statement.
    if (!target.protects(row["user"])) findings.skipped.insert("GRANT PROXY");
  }
  for (const Account& account : accounts) {
    if (const std::string role = account.row["default_role"]; !role.empty())
      script.add(account.row, "SET DEFAULT ROLE " + quote_string(role) + " FOR ");
  }
  return script.take();
}

}  // namespace skep::coordinator::dump
