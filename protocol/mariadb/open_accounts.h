// Keeps a live import from leaving accounts that anybody can log in to.
//
// MariaDB runs a replicated GRANT with the source's sql_mode, and that of MySQL 8 never has
// NO_AUTO_CREATE_USER. A grant to an account that the cluster lacks then creates it without a
// password. So the accounts that the copy leaves out, such as the source's root, get locked
// placeholders. Any other, such as a new role, can only be locked once it exists.

#pragma once

#include <set>
#include <string>

namespace skep::protocol {

inline constexpr const char* kDropKnownOpenAccounts =
    "DROP VIEW IF EXISTS skep.import_open_accounts; DROP TABLE IF EXISTS "
    "skep.import_open_accounts;\n";

/// Returns statements that create a placeholder for each account in `left_out`, unless nobody could
/// reach it, or it could take the logins of one in `existing`. Accounts are "user@host".
std::string create_placeholders_sql(const std::set<std::string>& left_out,
                                    const std::set<std::string>& existing);

/// Returns one compound statement that drops the placeholders, except those that the source has
/// given a password. sql_mode must not have NO_BACKSLASH_ESCAPES.
std::string drop_placeholders_sql();

/// Returns statements that note the accounts which have no password now. Those are deliberate.
std::string note_open_accounts_sql();

/// Returns one compound statement that locks up to 50 other accounts without a password. It does
/// nothing unless those have been noted. sql_mode must not have NO_BACKSLASH_ESCAPES.
std::string lock_open_accounts_sql();

}  // namespace skep::protocol
