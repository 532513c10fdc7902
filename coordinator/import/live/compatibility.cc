#include "coordinator/import/live/compatibility.h"

#include <fmt/format.h>

#include <utility>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/import/report.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator::live_import {
namespace {

constexpr const char* kOldestSeries = "10.3";
constexpr const char* kUseDump = "Stop the writes, make a dump, and run `skep import FILE`.";

std::vector<std::string> missing_privileges(ServerFacts::Names held) {
  if (held.contains("ALL PRIVILEGES")) return {};
  if (held.contains("BINLOG MONITOR")) held.insert("REPLICATION CLIENT");  // Its older name.
  std::vector<std::string> missing;
  for (const char* name :
       {"SELECT", "SHOW VIEW", "TRIGGER", "EVENT", "REPLICATION SLAVE", "REPLICATION CLIENT"}) {
    if (!held.contains(name)) missing.emplace_back(name);
  }
  return missing;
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

Obstacles check_access(const ServerFacts& source, const ServerFacts& cluster) {
  const std::string series = protocol::series_of_version(source["version"]);
  const std::string ours = protocol::series_of_version(cluster["version"]);
  if (!source.variables.contains("gtid_binlog_pos"))
    return {{"the source (MySQL " + source["version"] + ") lacks MariaDB's GTIDs", kUseDump}};
  if (protocol::is_older_series(series, kOldestSeries))
    return {{fmt::format("MariaDB {} is older than {}", series, kOldestSeries), kUseDump}};
  if (protocol::is_older_series(ours, series)) {
    return {{fmt::format("MariaDB {} is newer than the cluster's {}", series, ours),
             "Raise galera.version in skep.yaml and run `skep up`, or import a dump."}};
  }
  const std::string missing = join(missing_privileges(source.privileges), ", ");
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

Obstacles check_contents(const ServerFacts& source, const ServerFacts& cluster,
                         const FreeSpace& free_space) {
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
    } else if (cluster.occupied.contains(name)) {
      existing.insert(name);
    }
  }
  list("the source has databases whose names Skep uses", reserved, kUseDump);
  list("databases already have tables in the cluster", existing,
       "Drop those databases in the cluster if you do not need their data.");
  list("a snapshot does not cover tables other than InnoDB", source.not_innodb,
       "On the source, run ALTER TABLE ... ENGINE=InnoDB for each of them.");
  list("the history of system-versioned tables cannot be copied", source.versioned, kUseDump);
  list("tables store times in a format that does not replicate", source.old_temporal,
       "On the source, run ALTER TABLE ... FORCE for each of them.");
  for (const auto& [node, available] : free_space) {
    if (available >= source.size) continue;
    found.push_back({fmt::format("{} has {} free for {} of data", node.value,
                                 format_bytes(available), format_bytes(source.size)),
                     "Enlarge the data disks."});
  }
  return found;
}

Error incompatible(const std::string& address, const Obstacles& obstacles) {
  Explanation explanation;
  for (const auto& [problem, fix] : obstacles) {
    explanation.evidence.push_back(problem);
    if (!contains(explanation.fix, fix)) explanation.fix.push_back(fix);
  }
  return refusal(Reason::ImportSourceIncompatible,
                 "cannot import from " + address + "; nothing was changed", std::move(explanation));
}

}  // namespace skep::coordinator::live_import
