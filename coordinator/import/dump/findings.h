// What the scan of a dump has found.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/units.h"

namespace skep::coordinator::dump {

inline constexpr std::size_t kMaxRefusals = 20;

/// Tables are named "database.name" and accounts "user@host". All names are untrusted text.
struct Findings {
  using Names = std::set<std::string>;

  std::uint64_t statements = 0;       // The number of statements to run.
  Bytes size;                         // Their total size.
  std::vector<std::string> refusals;  // Why the dump cannot be loaded: "line 7: ...".
  Names databases;                    // The import can change these and no others.
  Names read_databases;               // It can also read these, because the dump refers to them.
  Names tables;
  Names overwritten;  // Existing tables that the dump drops or changes.
  Names converted;    // Tables that become InnoDB.
  Names uncached;     // Sequences that become NOCACHE.
  Names without_primary_key;
  Names skipped;  // Kinds of statement that do not run, such as "SET sql_log_bin".
  Names accounts;
  Names protected_accounts;  // See Target::protects().
  Names needs_password;      // Accounts whose authentication plugin is not available.
  Names missing_definers;    // Accounts that own a view or stored program, but will not exist.
  std::map<std::string, Names> definers;  // The views and stored programs of each account.
  Names disabled_events;                  // They are held until `skep scheduler enable`.
  Names dormant_events;                   // They are enabled, but the scheduler is off.
  /// Everything that runs as root, in order and without passwords.
  std::vector<std::string> account_statements;
};

}  // namespace skep::coordinator::dump
