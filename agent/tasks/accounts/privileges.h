// Compares the privileges of one account with its declared grants.

#pragma once

#include <compare>
#include <set>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "protocol/spec/accounts.h"

namespace skep::agent::tasks::accounts {

struct AccountName {
  std::string user;
  std::string host;
  auto operator<=>(const AccountName&) const = default;
};

/// Returns 'USER'@'HOST'.
std::string to_sql(const AccountName& account);

struct Privilege {
  std::string target;  // As SHOW GRANTS prints it: *.*, `my\_shop`.* or `my_shop`.`orders`.
  std::string name;    // "SELECT"
  auto operator<=>(const Privilege&) const = default;
};
using Privileges = std::set<Privilege>;

/// The privilege that every account has. Its record marks an account as managed by Skep.
Privilege usage();

Privileges declared_privileges(const std::vector<protocol::GrantSpec>& grants);

/// Parses the result of SHOW GRANTS. Roles and privileges on columns are left out.
Privileges parse_grants(const Rows& rows);

/// Return the statements that insert and delete a row of skep.grants.
std::string record_statement(const AccountName& account, const Privilege& privilege);
std::string forget_statement(const AccountName& account, const Privilege& privilege);

/// Returns the statements that revoke what is `recorded` but no longer `declared`, and grant what
/// is `declared` but not `held`. Other privileges, and the record of usage(), are left alone.
std::vector<std::string> privilege_statements(const AccountName& account,
                                              const Privileges& declared,
                                              const Privileges& recorded, Privileges held);

}  // namespace skep::agent::tasks::accounts
