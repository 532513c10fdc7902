#include "coordinator/import/live/compatibility.h"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/import/dump/target.h"
#include "coordinator/import/report.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator::live_import {
namespace {

constexpr const char* kOldestSeries = "10.3";
constexpr const char* kOldestMysqlSeries = "5.7";
constexpr const char* kNewestMysqlSeries = "8.4";
/// The first that has the collations of MySQL 8.
constexpr const char* kSeriesForMysql8 = "11.4";
constexpr const char* kRunOnSource = "On the source, run:";
constexpr const char* kUseDump = "Stop the writes, make a dump, and run `skep import FILE`.";

/// Settings of MySQL 8, and the value that each must have.
constexpr auto kMysqlSettings = std::to_array<std::pair<const char*, const char*>>({
    {"binlog_row_value_options", ""},
    {"binlog_transaction_compression", "OFF"},
    // MariaDB would give an account the global privilege, without the exceptions.
    {"partial_revokes", "OFF"},
    // MariaDB would not add the key to a new table, but would get rows that have it.
    {"sql_generate_invisible_primary_key", "OFF"},
});

std::vector<std::string> missing_privileges(const ServerFacts& source) {
  ServerFacts::Names held = source.privileges;
  if (held.contains("ALL PRIVILEGES")) return {};
  if (held.contains("BINLOG MONITOR")) held.insert("REPLICATION CLIENT");  // Its older name.
  std::vector<std::string> missing;
  for (const char* name :
       {"SELECT", "SHOW VIEW", "TRIGGER", "EVENT", "REPLICATION SLAVE", "REPLICATION CLIENT"}) {
    if (!held.contains(name)) missing.emplace_back(name);
  }
  if (source.is_mysql() && !held.contains("RELOAD")) missing.emplace_back("RELOAD");
  return missing;
}

Obstacles check_version(const ServerFacts& source, const ServerFacts& cluster) {
  using protocol::is_older_series;
  const std::string series = source.series();
  const std::string ours = cluster.series();
  const char* upgrade = "Raise galera.version in skep.yaml and run `skep up`, or import a dump.";
  if (!source.is_mysql()) {
    if (is_older_series(series, kOldestSeries))
      return {{fmt::format("MariaDB {} is older than {}", series, kOldestSeries), kUseDump}};
    if (!is_older_series(ours, series)) return {};
    return {{fmt::format("MariaDB {} is newer than the cluster's {}", series, ours), upgrade}};
  }
  if (is_older_series(series, kOldestMysqlSeries) || is_older_series(kNewestMysqlSeries, series)) {
    return {{fmt::format("the source has MySQL {}, and only {} to {} can be followed", series,
                         kOldestMysqlSeries, kNewestMysqlSeries),
             kUseDump}};
  }
  if (series == kOldestMysqlSeries || !is_older_series(ours, kSeriesForMysql8)) return {};
  return {
      {fmt::format("MySQL {} needs a cluster with MariaDB {} or later", series, kSeriesForMysql8),
       upgrade}};
}

/// Adds one obstacle for all of `tables`. `change` follows ALTER TABLE and the name.
void add_tables(const char* problem, const ServerFacts::TableNames& tables, const char* change,
                Obstacles& found) {
  if (tables.empty()) return;
  ServerFacts::Names names;
  std::vector<std::string> statements;
  for (const protocol::TableName& table : tables) {
    names.insert(to_string(table));
    if (change != nullptr)
      statements.push_back(fmt::format("ALTER TABLE {} {};", qualified_name(table), change));
  }
  found.push_back({problem + (": " + shortened_names(names)),
                   change == nullptr ? kUseDump : kRunOnSource, std::move(statements)});
}

/// The same for columns or indexes.
void add_parts(const char* problem, const std::vector<TablePart>& parts,
               std::string (*change)(const TablePart&), Obstacles& found) {
  if (parts.empty()) return;
  ServerFacts::Names names;
  std::vector<std::string> statements;
  for (const TablePart& part : parts) {
    names.insert(to_string(part.table) + "." + part.name);
    statements.push_back(
        fmt::format("ALTER TABLE {} {};", qualified_name(part.table), change(part)));
  }
  found.push_back({problem + (": " + shortened_names(names)), kRunOnSource, std::move(statements)});
}

/// This is the type that MariaDB calls JSON.
std::string change_json_column(const TablePart& column) {
  if (column.is_generated) return "DROP COLUMN " + quote_identifier(column.name);
  return fmt::format("MODIFY {} LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin{}",
                     quote_identifier(column.name), column.is_required ? " NOT NULL" : "");
}

bool uses_domain(const ServerFacts& source, const std::string& domain) {
  return source["gtid_domain_id"] == domain ||
         contains("," + source["gtid_binlog_pos"], "," + domain + "-");
}

void check_source_binlog(const ServerFacts& source, Obstacles& found) {
  if (source["log_bin"] != "ON")
    found.push_back({"the source writes no binary log", "Restart the source with log_bin."});
  if (source["binlog_format"] != "ROW") {
    found.push_back({"the source has binlog_format=" + source["binlog_format"],
                     "On the source, SET GLOBAL binlog_format = ROW, and reconnect its clients."});
  }
  if (source.filters_binlog) {
    found.push_back({"the source leaves databases out of its binary log",
                     "Restart the source without binlog_do_db and binlog_ignore_db."});
  }
  const bool replicates = source["wsrep_on"] == "ON" || source["slaves_running"] != "0";
  if (replicates && source["log_slave_updates"] != "ON") {
    found.push_back({"the source does not log the changes that it receives from other servers",
                     "Restart the source with log_slave_updates."});
  }
}

}  // namespace

void append(Obstacles& obstacles, Obstacles more) {
  for (Obstacle& obstacle : more) obstacles.push_back(std::move(obstacle));
}

Obstacles check_access(const ServerFacts& source, const ServerFacts& cluster) {
  if (Obstacles found = check_version(source, cluster); !found.empty()) return found;
  const std::string missing = join(missing_privileges(source), ", ");
  if (missing.empty()) return {};
  return {{"the account lacks " + missing,
           "On the source, GRANT " + missing + " ON *.* to the account."}};
}

Obstacles check_replication(const ServerFacts& source, const ServerFacts& cluster) {
  Obstacles found;
  check_source_binlog(source, found);
  // Otherwise only one member knows the position, and CREATE TABLE ... SELECT stops the others.
  if (cluster["log_bin"] != "ON" || cluster["log_slave_updates"] != "ON" ||
      cluster["wsrep_gtid_mode"] != "ON") {
    found.push_back({"the cluster writes no binary logs with cluster-wide GTIDs",
                     "Configure `backup` in skep.yaml, or add these to galera.settings, and run "
                     "`skep up`: {log_bin: binlog, wsrep_gtid_mode: ON, gtid_domain_id: 701}"});
    return found;
  }
  if (source["server_id"] == cluster["server_id"]) {
    found.push_back({"the source has the cluster's server_id, " + source["server_id"],
                     "Restart the source with another server_id."});
  }
  if (uses_domain(source, cluster["wsrep_gtid_domain_id"])) {
    found.push_back(
        {"the source uses the cluster's GTID domain, " + cluster["wsrep_gtid_domain_id"],
         kUseDump});
  }
  if (source["lower_case_table_names"] != cluster["lower_case_table_names"]) {
    found.push_back({"the source has lower_case_table_names=" + source["lower_case_table_names"],
                     "Create the cluster with the same value in galera.settings."});
  }
  // A replica stops at a new MyISAM table only because the cluster refuses to create it.
  if (cluster["wsrep_mode"] == protocol::kConvertingWsrepMode) {
    found.push_back(
        {"the cluster would accept a new MyISAM table, but not the source's rows for it",
         "Remove `galera.unreplicated_writes: convert` until the cutover."});
  }
  return found;
}

// Source: MariaDB manual, "Replication Compatibility Between MariaDB and MySQL".
Obstacles check_mysql(const ServerFacts& source, const ServerFacts& cluster, bool has_sha2_login) {
  Obstacles found;
  for (const auto& [name, value] : kMysqlSettings) {
    if (!source.variables.contains(name) || source[name] == value) continue;
    found.push_back({fmt::format("the source has {}={}", name, source[name]),
                     "On the source, run this, and reconnect its clients:",
                     {fmt::format("SET PERSIST {} = '{}';", name, value)}});
  }
  if (source.login.plugin != "mysql_native_password") {
    const bool works =
        source.login.plugin == "caching_sha2_password" && has_sha2_login && source.is_encrypted();
    if (!works) {
      found.push_back(
          {fmt::format("MariaDB {} cannot log in as a replica with {}{}", cluster.series(),
                       source.login.plugin, source.is_encrypted() ? "" : " and without TLS"),
           kRunOnSource,
           {"ALTER USER " + source.login.account +
            " IDENTIFIED WITH mysql_native_password BY '...';"}});
    }
  }
  add_parts("MariaDB cannot apply changes to JSON columns", source.json_columns, change_json_column,
            found);
  add_parts(
      "invisible columns would become visible", source.invisible_columns,
      [](const TablePart& column) {
        return "ALTER COLUMN " + quote_identifier(column.name) + " SET VISIBLE";
      },
      found);
  add_parts(
      "MariaDB has no functional indexes", source.functional_indexes,
      [](const TablePart& index) { return "DROP INDEX " + quote_identifier(index.name); }, found);
  return found;
}

Obstacles check_contents(const ServerFacts& source, const ServerFacts& cluster,
                         const FreeSpace& free_space, CopyMethod method) {
  Obstacles found;
  const auto list = [&](const char* problem, const ServerFacts::Names& names, const char* fix) {
    if (!names.empty()) found.push_back({problem + (": " + shortened_names(names)), fix});
  };
  if (source.databases.empty())
    found.push_back({"the source has no databases", "Check the address in --from."});
  ServerFacts::Names reserved;
  ServerFacts::Names existing;
  for (const auto& [name, collation] : source.databases) {
    if (name == "skep" || name == "skep_verify") {
      reserved.insert(name);
    } else if (method == CopyMethod::Rows && cluster.occupied.contains(name)) {
      existing.insert(name);
    }
  }
  list("the source has databases whose names Skep uses", reserved, kUseDump);
  list("databases already have tables in the cluster", existing,
       "Drop those databases in the cluster if you do not need their data.");
  add_tables("Galera replicates no tables other than InnoDB", source.not_innodb, "ENGINE=InnoDB",
             found);
  add_tables("tables store times in a format that does not replicate", source.old_temporal, "FORCE",
             found);
  if (method == CopyMethod::Files) {
    add_tables("the cluster lacks the keys of encrypted tables", source.encrypted, "ENCRYPTED=NO",
               found);
  } else {
    add_tables("only --seed copies the history of system-versioned tables", source.versioned,
               nullptr, found);
  }
  for (const auto& [node, available] : free_space) {
    if (available >= source.size) continue;
    found.push_back({fmt::format("{} has {} free for {} of data", node.value,
                                 format_bytes(available), format_bytes(source.size)),
                     "Enlarge the data disks."});
  }
  return found;
}

Obstacles check_files(const ServerFacts& source, const ServerFacts& cluster) {
  const char* copy_rows = "Import without --seed, which copies the rows instead.";
  if (source.is_mysql() || source.series() != cluster.series()) {
    return {{fmt::format("--seed needs a source with the cluster's MariaDB {}, not {} {}",
                         cluster.series(), source.product(), source.series()),
             source.is_mysql() ? copy_rows
                               : "Create the cluster with galera.version: \"" + source.series() +
                                     "\", and upgrade it later. Or import without --seed."}};
  }
  Obstacles found;
  if (source["innodb_page_size"] != cluster["innodb_page_size"]) {
    found.push_back({"the source has innodb_page_size=" + source["innodb_page_size"],
                     "Create the cluster with the same value in galera.settings."});
  }
  if (contains(source["innodb_data_file_path"], ";") ||
      !source["innodb_data_file_path"].starts_with("ibdata1:"))
    found.push_back({"the source's system tablespace is not the single file ibdata1", copy_rows});
  for (const char* name : {"innodb_encrypt_tables", "innodb_encrypt_log", "aria_encrypt_tables"}) {
    if (source.variables.contains(name) && source[name] != "OFF")
      found.push_back({fmt::format("the source has {}={}", name, source[name]), copy_rows});
  }
  ServerFacts::Names replaced = cluster.occupied;
  std::erase_if(replaced, dump::is_system_schema);
  if (!replaced.empty()) {
    found.push_back({"--seed would replace the cluster's tables in " + shortened_names(replaced),
                     "Drop those databases if you do not need their data, or import without "
                     "--seed."});
  }
  return found;
}

Error incompatible(const std::string& address, const Obstacles& obstacles) {
  Explanation explanation;
  std::string previous_fix;
  for (const auto& [problem, fix, statements] : obstacles) {
    explanation.evidence.push_back(problem);
    const bool is_repeated =
        statements.empty() ? contains(explanation.fix, fix) : fix == previous_fix;
    if (!is_repeated) {
      explanation.fix.push_back(fix);
      previous_fix = fix;
    }
    explanation.fix.insert(explanation.fix.end(), statements.begin(), statements.end());
  }
  return refusal(Reason::ImportSourceIncompatible,
                 "cannot import from " + address + "; nothing was changed", std::move(explanation));
}

Result<void> refuse_if_any(const Source& source, const Obstacles& obstacles) {
  if (obstacles.empty()) return {};
  return incompatible(source.address(), obstacles);
}

}  // namespace skep::coordinator::live_import
