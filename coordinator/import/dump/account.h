// One user or role of a dumped server.

#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/import/dump/privileges.h"
#include "coordinator/import/dump/system_rows.h"

namespace skep::coordinator::dump {

struct Authentication {
  std::string plugin;
  std::string hash;
};

struct Account {
  SystemRow row;  // With the columns of mysql.user.
  Privileges privileges;
  std::vector<Authentication> methods;  // Only those that MariaDB supports. May be empty.

  bool is_role() const { return row["is_role"] == "Y"; }
};

Account account_from_user_table(const SystemRow& row);

/// Fails with Code::Invalid if the column Priv is not a JSON object.
Result<Account> account_from_global_priv(const SystemRow& row);

/// Returns what follows the name in CREATE USER: authentication, TLS, limits and locking.
/// Without a supported method, the account gets a hash that no password matches.
std::string account_options(const Account& account);

}  // namespace skep::coordinator::dump
