// The keys `databases`, `users`, `registries` and `galera.init_scripts` of skep.yaml.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "protocol/spec/accounts.h"

namespace skep::coordinator {

/// Where the operator keeps a password. Exactly one member is set.
struct PasswordSource {
  std::string file{};
  std::vector<std::string> command{};
};

/// A login for an image registry.
struct RegistryAccount {
  std::string user;
  PasswordSource password;
};

struct AccountsConfig {
  /// Has no passwords and no script texts until load_accounts() (pki/account_store.h) adds them.
  protocol::AccountsSpec spec;
  std::map<std::string, PasswordSource> password_sources;  // By user. Others get a generated one.
  std::map<std::string, std::string> script_paths;         // By InitScript::name.
  /// By user: identifies the password without revealing it. Set by load_accounts().
  std::map<std::string, std::string> password_ids;
};

}  // namespace skep::coordinator
