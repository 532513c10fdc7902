#include "protocol/mariadb/open_accounts.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "common/sql.h"

namespace skep::protocol {
namespace {

constexpr std::string_view kOpenAccounts = R"(mysql.global_priv
  WHERE IFNULL(JSON_VALUE(Priv, '$.plugin'), '') IN ('', 'mysql_native_password')
  AND IFNULL(JSON_VALUE(Priv, '$.authentication_string'), '') = ''
  AND NOT JSON_EXISTS(Priv, '$.auth_or')
  AND IFNULL(JSON_EXTRACT(Priv, '$.is_role'), '') <> 'true'
  AND IFNULL(JSON_EXTRACT(Priv, '$.account_locked'), '') <> 'true')";

constexpr std::string_view kNoteOpenAccounts = R"(
CREATE TABLE skep.import_open_accounts (name VARBINARY(1024) PRIMARY KEY) ENGINE=InnoDB;
INSERT INTO skep.import_open_accounts SELECT CONCAT(User, '@', Host) FROM {};
)";

// The index hint refuses a view before it is opened. 1146 is the error for a missing table.
constexpr std::string_view kLockOpenAccounts = R"(BEGIN NOT ATOMIC
  DECLARE EXIT HANDLER FOR 1146 BEGIN END;
  SET @open = (SELECT GROUP_CONCAT(QUOTE(User), '@', QUOTE(Host) LIMIT 50) FROM {}
    AND BINARY CONCAT(User, '@', Host) NOT IN
      (SELECT name FROM skep.import_open_accounts USE INDEX (PRIMARY)));
  IF @open IS NOT NULL THEN
    EXECUTE IMMEDIATE CONCAT('ALTER USER IF EXISTS ', @open, ' ACCOUNT LOCK');
  END IF;
END)";

/// Marks a placeholder. No password is known to have this hash.
constexpr std::string_view kPlaceholderHash = "*0000000000000000000000000000000000005CE9";

constexpr std::string_view kDropPlaceholders = R"(BEGIN NOT ATOMIC
  SET @placeholders = (SELECT GROUP_CONCAT(QUOTE(User), '@', QUOTE(Host)) FROM mysql.global_priv
    WHERE JSON_VALUE(Priv, '$.authentication_string') = '{}');
  IF @placeholders IS NOT NULL THEN
    EXECUTE IMMEDIATE CONCAT('DROP USER IF EXISTS ', @placeholders);
  END IF;
END)";

/// A login uses the account with the most specific host, and an anonymous one matches every name.
bool could_hide_account(const std::string& user, const std::string& host,
                        const std::set<std::string>& existing) {
  if (user.empty()) return true;
  return host != "%" && std::ranges::any_of(existing, [&](const std::string& account) {
           return account.starts_with(user + "@");
         });
}

}  // namespace

std::string create_placeholders_sql(const std::set<std::string>& left_out,
                                    const std::set<std::string>& existing) {
  std::string sql;
  for (const std::string& account : left_out) {
    const std::size_t at = account.rfind('@');
    if (at == std::string::npos || existing.contains(account)) continue;
    const std::string user = account.substr(0, at);
    const std::string host = account.substr(at + 1);
    if (host == "localhost" || could_hide_account(user, host, existing)) continue;
    sql +=
        fmt::format("CREATE USER IF NOT EXISTS {}@{} IDENTIFIED BY PASSWORD '{}' ACCOUNT LOCK;\n",
                    quote_string(user), quote_string(host), kPlaceholderHash);
  }
  return sql;
}

std::string drop_placeholders_sql() {
  return fmt::format(kDropPlaceholders, kPlaceholderHash);
}

std::string note_open_accounts_sql() {
  return kDropKnownOpenAccounts + fmt::format(kNoteOpenAccounts, kOpenAccounts);
}

std::string lock_open_accounts_sql() {
  return fmt::format(kLockOpenAccounts, kOpenAccounts);
}

}  // namespace skep::protocol
