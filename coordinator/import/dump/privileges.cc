#include "coordinator/import/dump/privileges.h"

#include <algorithm>
#include <array>

#include "common/strings.h"

namespace skep::coordinator::dump {
namespace {

struct Privilege {
  const char* name;
  const char* column = "";
};

/// In the order of their bits. Source: MariaDB manual, "mysql.global_priv Table".
constexpr auto kPrivileges = std::to_array<Privilege>({
    {"SELECT", "select_priv"},
    {"INSERT", "insert_priv"},
    {"UPDATE", "update_priv"},
    {"DELETE", "delete_priv"},
    {"CREATE", "create_priv"},
    {"DROP", "drop_priv"},
    {"RELOAD", "reload_priv"},
    {"SHUTDOWN", "shutdown_priv"},
    {"PROCESS", "process_priv"},
    {"FILE", "file_priv"},
    {"GRANT OPTION", "grant_priv"},
    {"REFERENCES", "references_priv"},
    {"INDEX", "index_priv"},
    {"ALTER", "alter_priv"},
    {"SHOW DATABASES", "show_db_priv"},
    {"SUPER", "super_priv"},
    {"CREATE TEMPORARY TABLES", "create_tmp_table_priv"},
    {"LOCK TABLES", "lock_tables_priv"},
    {"EXECUTE", "execute_priv"},
    {"REPLICATION SLAVE", "repl_slave_priv"},
    {"BINLOG MONITOR", "repl_client_priv"},
    {"CREATE VIEW", "create_view_priv"},
    {"SHOW VIEW", "show_view_priv"},
    {"CREATE ROUTINE", "create_routine_priv"},
    {"ALTER ROUTINE", "alter_routine_priv"},
    {"CREATE USER", "create_user_priv"},
    {"EVENT", "event_priv"},
    {"TRIGGER", "trigger_priv"},
    {"CREATE TABLESPACE", "create_tablespace_priv"},
    {"DELETE HISTORY", "delete_history_priv"},
    {"SET USER"},
    {"FEDERATED ADMIN"},
    {"CONNECTION ADMIN"},
    {"READ_ONLY ADMIN"},
    {"REPLICATION SLAVE ADMIN"},
    {"REPLICATION MASTER ADMIN"},
    {"BINLOG ADMIN"},
    {"BINLOG REPLAY"},
    {"SLAVE MONITOR"},
    {"SHOW CREATE ROUTINE", "show_create_routine_priv"},
});

}  // namespace

Privileges privileges_from_bits(std::uint64_t access) {
  Privileges names;
  for (const Privilege& privilege : kPrivileges) {
    if ((access & 1U) != 0) names.emplace_back(privilege.name);
    access >>= 1U;
  }
  return names;
}

Privileges privileges_from_columns(const SystemRow& row) {
  Privileges names;
  for (const Privilege& privilege : kPrivileges) {
    if (row[privilege.column] == "Y") names.emplace_back(privilege.name);
  }
  return names;
}

Privileges privileges_from_set(const std::string& value) {
  Privileges names = split(to_upper(value), ',');
  for (std::string& name : names) {
    if (name == "GRANT") name = "GRANT OPTION";
    if (name == "DELETE VERSIONING ROWS") name = "DELETE HISTORY";
  }
  std::erase_if(names, [](const std::string& name) {
    return std::ranges::find(kPrivileges, name, &Privilege::name) == kPrivileges.end();
  });
  return names;
}

}  // namespace skep::coordinator::dump
