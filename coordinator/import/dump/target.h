// What a conversion needs to know about the cluster that receives the dump.

#pragma once

#include <set>
#include <string>

#include "common/strings.h"
#include "common/units.h"
#include "coordinator/import/dump/dialect.h"

namespace skep::coordinator::dump {

/// Returns whether the database belongs to MariaDB or Skep.
inline bool is_system_schema(const std::string& database) {
  return database == "mysql" || database == "sys" || database == "skep" ||
         database == "skep_verify" || database == "performance_schema" ||
         to_lower(database) == "information_schema";
}

/// How MySQL 8 stores passwords. MariaDB has this plugin since 11.8.4, but not in every image.
inline constexpr const char* kSha2Plugin = "caching_sha2_password";
inline constexpr const char* kInstallSha2Plugin =
    "INSTALL PLUGIN IF NOT EXISTS caching_sha2_password SONAME 'auth_mysql_sha2'";

struct Target {
  std::string database;                  // For a dump that selects none. May be empty.
  std::set<std::string> tables;          // The existing tables and views, as "database.name".
  std::set<std::string> accounts;        // The existing accounts, as "user@host".
  std::set<std::string> declared_users;  // The users in skep.yaml.
  std::set<std::string> collations;
  Bytes max_allowed_packet = mib(16);
  Server server{};
  std::set<std::string> databases{};
  bool runs_events = false;      // event_scheduler is on.
  bool has_sha2_plugin = false;  // The image has kSha2Plugin.

  /// Returns whether a dump must not change the user, because Skep or the server manages it.
  /// Anonymous users are included, as they can hide other accounts.
  bool protects(const std::string& name) const {
    // The grant tables ignore trailing spaces, and the server's cache ends a name at NUL.
    const std::string user = trim_right(name.substr(0, name.find('\0')));
    return user.empty() || user == "root" || user == "mysql" || user == "mariadb.sys" ||
           user == "debian-sys-maint" || user.starts_with("mysql.") || user.starts_with("skep") ||
           declared_users.contains(user);
  }
};

}  // namespace skep::coordinator::dump
