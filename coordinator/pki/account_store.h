// The passwords of declared users and the texts of init scripts, in the state directory:
//
//   secrets/password.USER.N          a generated password; N is fact::kPasswordVersion
//   secrets/password.USER.supplied   a copy of a password from a file or command
//   secrets/registry.HOST            a copy of a registry's password
//   init-scripts/NAME                a copy of a script
//
// The coordinator reads only these files, because the service has neither the operator's files nor
// the environment of the operator's commands.

#pragma once

#include <map>
#include <optional>
#include <string>

#include "common/random.h"
#include "common/result.h"
#include "coordinator/config/accounts.h"
#include "coordinator/model/ledger/facts.h"
#include "coordinator/model/request.h"

namespace skep::coordinator {

/// What skep.yaml refers to but does not contain.
struct AccountInputs {
  std::map<std::string, Secret> passwords;     // By user.
  std::map<std::string, std::string> scripts;  // By name.
};

/// Writes the private file `path` in a folder of the state directory, for the owner of `directory`.
/// Root may be storing it for a service that runs as its own user.
Result<void> store_copy(const std::string& directory, const std::string& path,
                        const std::string& text);

/// Returns the path of the current generated password of `user`, within the state directory.
std::string generated_password_file(const Facts& facts, const std::string& user);

/// Stores copies of `inputs`, which then belong to the owner of the state directory.
Result<void> store_account_inputs(const std::string& directory, const AccountInputs& inputs);

/// Store and read the copy of a registry's password. It is empty if there is no copy.
Result<void> store_registry_password(const std::string& directory, const std::string& host,
                                     const Secret& password);
Result<Secret> read_registry_password(const std::string& directory, const std::string& host);

/// Adds password hashes and script texts to `accounts`, if `request` needs them. Generates and
/// stores missing passwords, including that of a requested or unfinished rotation. Fails with
/// Reason::AccountInputUnavailable if a copy is missing.
Result<void> load_accounts(const std::string& directory, const Facts& facts, const Request& request,
                           Random& random, AccountsConfig& accounts);

/// Returns the stored password of `user`, or nullopt unless a member has confirmed that one.
Result<std::optional<Secret>> read_applied_password(const std::string& directory,
                                                    const Facts& facts,
                                                    const AccountsConfig& accounts,
                                                    const std::string& user);

/// Returns the result of MariaDB's PASSWORD() function.
Secret native_password_hash(const Secret& password);

}  // namespace skep::coordinator
