// Reads and rebuilds the statements that need root, such as CREATE USER and GRANT.

#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "common/result.h"
#include "coordinator/import/dump/findings.h"
#include "coordinator/import/dump/target.h"
#include "coordinator/import/dump/tokens.h"

namespace skep::coordinator::dump {

struct AccountName {
  std::string user;
  std::optional<std::string> host{};  // Without one, it is a role or a user at "%".
  std::size_t end = 0;                // The index of the token after the name.

  /// Returns "user@host".
  std::string text() const { return user + "@" + host.value_or("%"); }
};

/// Reads the name at `index`. CURRENT_USER is root@localhost, as if root ran the whole dump.
AccountName read_account_name(const Tokens& tokens, std::size_t index);

/// Decides on a statement of Kind::Account, and lists its accounts in `findings`. `database` is the
/// current one. Returns rebuild() of it, or "" if it is skipped because its account is protected.
/// Fails with Code::Invalid if it changes both a protected account and others.
Result<std::string> convert_account_statement(Tokens& tokens, const std::string& database,
                                              const Target& target, Findings& findings);

/// Writes a statement again from the values of its tokens, for a session with utf8mb4 and backslash
/// escapes. It has no comments, so the server finds the same tokens even if they were misread.
/// Fails with Code::Invalid for a symbol that these statements do not need.
Result<std::string> rebuild(const Tokens& tokens);

/// Returns a statement of Skep's making with "..." in place of passwords and hashes.
std::string without_passwords(const std::string& statement);

}  // namespace skep::coordinator::dump
