// Keeps a live import from leaving accounts that anybody can log in to.
//
// MariaDB runs a replicated GRANT with the source's sql_mode, and that of MySQL 8 never has
// NO_AUTO_CREATE_USER. A grant to an account that the cluster lacks, such as a role or the source's
// root, then creates it without a password.

#pragma once

#include <string>

namespace skep::protocol {

inline constexpr const char* kDropKnownOpenAccounts =
    "DROP VIEW IF EXISTS skep.import_open_accounts; DROP TABLE IF EXISTS "
    "skep.import_open_accounts;\n";

/// Returns statements that note the accounts which have no password now. Those are deliberate.
std::string note_open_accounts_sql();

/// Returns one compound statement that locks up to 50 other accounts without a password. It does
/// nothing unless those have been noted. sql_mode must not have NO_BACKSLASH_ESCAPES.
std::string lock_open_accounts_sql();

}  // namespace skep::protocol
