// What the server has of the declared databases, and of the users that are or were declared.

#pragma once

#include <map>
#include <set>
#include <string>

#include "agent/tasks/accounts/privileges.h"

namespace skep::agent::tasks::accounts {

struct Authentication {
  std::string plugin;
  Secret hash;
  bool operator==(const Authentication&) const = default;
};

struct Account {
  Authentication authentication;
  std::string max_connections = "0";
  bool locked = false;
  bool expired = false;
  bool requires_tls = false;
  Privileges held{};  // From parse_grants().
};

struct Observed {
  bool lowers_names = false;                                // lower_case_table_names is set.
  std::map<std::string, protocol::DatabaseSpec> databases;  // By name.
  std::map<AccountName, Account> accounts;
  std::map<AccountName, Privileges> recorded;  // The rows of skep.grants.
  std::set<std::string> definers;              // From query_definers().
};

RunSql create_grants_table();

/// Fails with Reason::SqlTableMissing until create_grants_table() has run.
RunSql query_accounts(const protocol::AccountsSpec& spec);
/// Parses its result. Account::held and Observed::definers need queries of their own.
Observed parse_accounts(const Rows& rows);

/// Returns USER@HOST for each definer of a view, trigger, routine or event. Reads every schema.
RunSql query_definers();

}  // namespace skep::agent::tasks::accounts
