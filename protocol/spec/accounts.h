// The databases, users and init scripts that skep.yaml declares. See agent/tasks/accounts.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/secret.h"

namespace skep::protocol {

struct DatabaseSpec {
  std::string name;
  std::string character_set{};  // Empty to leave it to the server.
  std::string collation{};      // Likewise.
  bool operator==(const DatabaseSpec&) const = default;
};

inline constexpr const char* kAllPrivileges = "ALL PRIVILEGES";
inline constexpr const char* kGrantOption = "GRANT OPTION";

struct GrantSpec {
  std::vector<std::string> privileges;  // Spelled as SHOW GRANTS does, or kGrantOption.
  std::string database;                 // "*" for all. "%" is a wildcard, but "_" is not.
  std::string table;                    // "*" for all.
  bool operator==(const GrantSpec&) const = default;
};

/// Stands for one MariaDB account for each of its hosts.
struct UserSpec {
  std::string name;
  std::vector<std::string> hosts{"%"};  // In MariaDB's notation.
  std::vector<GrantSpec> grants{};
  std::uint32_t max_connections = 0;  // For each account on each member. 0 sets no limit.
  Secret password_hash{};             // For mysql_native_password: "*" and 40 hex digits.
  /// If the user already exists with another password, applications may depend on it: keep it.
  bool keep_existing_password = false;
  bool require_tls = true;
  bool operator==(const UserSpec&) const = default;
};

struct InitScript {
  std::string name;             // The file name, without its directory.
  std::string checksum{};       // The SHA-256 of its text.
  std::vector<Secret> parts{};  // Its text, in pieces of at most kMaxStringSize.
  bool operator==(const InitScript&) const = default;
};

struct AccountsSpec {
  std::vector<DatabaseSpec> databases{};
  std::vector<UserSpec> users{};
  std::vector<InitScript> init_scripts{};
  /// If set, only these may be locked for no longer being in `users`. Paired sites share the record
  /// of managed accounts, so it also has the users of the other site's skep.yaml.
  std::optional<std::vector<std::string>> removable_users{};
  bool operator==(const AccountsSpec&) const = default;
};

/// What a successful ApplyAccounts or RunInitScripts task has done.
struct AccountsResult {
  std::vector<std::string> changes{};         // For display: "Created database app".
  std::vector<std::string> notes{};           // For display: what was deliberately left alone.
  std::vector<std::string> kept_passwords{};  // The users who do not have the spec's password.
  bool operator==(const AccountsResult&) const = default;
};

}  // namespace skep::protocol
