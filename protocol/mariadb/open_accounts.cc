#include "protocol/mariadb/open_accounts.h"

#include <fmt/format.h>

#include <string_view>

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

}  // namespace

std::string note_open_accounts_sql() {
  return kDropKnownOpenAccounts + fmt::format(kNoteOpenAccounts, kOpenAccounts);
}

std::string lock_open_accounts_sql() {
  return fmt::format(kLockOpenAccounts, kOpenAccounts);
}

}  // namespace skep::protocol
