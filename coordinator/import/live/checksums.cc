#include "coordinator/import/live/checksums.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/strings.h"

namespace skep::coordinator::live_import {
namespace {

constexpr std::size_t kMaxDifferences = 20;

/// The source or a member.
struct Server {
  NodeId name;
  Session reader;
  protocol::Tables tables;
};

/// The reader opens no view, and the lister can read no rows.
Result<Server> open_server(const NodeId& name,
                           const std::function<Result<Session>(const Grants&)>& connect) {
  ASSIGN_OR_RETURN(auto reader, connect({"SELECT ON *.*"}));
  RETURN_IF_ERROR(reader->query(
      "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY; SAVEPOINT aligned;", kLongTimeout));
  ASSIGN_OR_RETURN(const auto lister, connect({kDescribeTables}));
  ASSIGN_OR_RETURN(const auto rows, lister->query(protocol::list_tables_sql(), kLongTimeout));
  return Server{name, std::move(reader), protocol::parse_tables(rows)};
}

/// The source is the first.
Result<std::vector<Server>> open_servers(const Members& members, const Source& source) {
  std::vector<Server> servers(1);
  ASSIGN_OR_RETURN(servers[0], open_server(NodeId("source"), [&](const Grants&) {
                     return members.front().connect_to(source);
                   }));
  for (const Member& member : members) {
    auto server = open_server(member.name, std::bind_front(&Member::connect_as, &member));
    if (!server) return std::move(server).error().within(member.name.value);
    servers.push_back(std::move(*server));
  }
  return servers;
}

/// Returns the source's tables, and those that members have in the imported databases.
std::set<protocol::TableName> tables_to_compare(const std::vector<Server>& servers,
                                                std::set<std::string> databases) {
  for (const auto& [name, table] : servers.front().tables) databases.insert(name.database);
  std::set<protocol::TableName> names;
  for (const Server& server : servers) {
    for (const auto& [name, table] : server.tables) {
      if (databases.contains(name.database)) names.insert(name);
    }
  }
  return names;
}

/// All servers read at the same time, and without rests, because the applications are waiting.
Result<std::vector<Reading>> read_table(const std::vector<Server>& servers,
                                        const protocol::TableName& name,
                                        const OnProgress& on_progress) {
  std::vector<Reading> readings;
  std::vector<std::size_t> unfinished;
  for (const Server& server : servers) {
    readings.push_back({server.name});
    if (!server.tables.contains(name)) continue;
    readings.back().table = protocol::empty_checksum(name, server.tables.at(name));
    unfinished.push_back(readings.size() - 1);
  }
  for (std::uint64_t size = protocol::kMinChunkRows, chunk = 0; !unfinished.empty(); ++chunk) {
    const std::uint64_t rows = readings[unfinished.front()].table.rows;
    const std::uint64_t estimate = servers[unfinished.front()].tables.at(name).estimated_rows;
    RETURN_IF_ERROR(
        on_progress(fmt::format("{} of about {} rows", rows, std::max(rows, estimate))));
    const Tick started = SystemClock().now().tick;
    for (const std::size_t i : unfinished) {
      RETURN_IF_ERROR(servers[i].reader->send(
          protocol::checksum_chunk_sql(name, servers[i].tables.at(name), chunk == 0, size) +
          protocol::kReleaseTables));
    }
    for (const std::size_t i : std::exchange(unfinished, {})) {
      auto result = servers[i].reader->receive(kLongTimeout);
      if (!result) return std::move(result).error().within(servers[i].name.value);
      ASSIGN_OR_RETURN(const bool more, protocol::add_chunk(*result, readings[i].table));
      if (more) unfinished.push_back(i);
    }
    size = protocol::next_chunk_size(size, SystemClock().now().tick - started);
  }
  return readings;
}

std::string describe_reading(const Reading& reading) {
  const bool exists = reading.table.kind == protocol::TableKind::Table;
  return configured_name(reading.server).value + ": " +
         (exists ? plural(reading.table.rows, "row") : "no such table");
}

}  // namespace

std::string difference_from_source(const std::vector<Reading>& readings) {
  const protocol::TableChecksum& source = readings.front().table;
  std::vector<std::string> parts;
  for (const Reading& reading : readings) {
    const protocol::TableChecksum& table = reading.table;
    if (has_same_content(source, table)) continue;
    parts.push_back(describe_reading(reading));
    if (source.kind != table.kind || source.rows != table.rows) continue;
    parts.back() += source.columns == table.columns ? ", other values" : ", other columns";
  }
  return parts.empty() ? "" : describe_reading(readings.front()) + "; " + join(parts, "; ");
}

Result<Compared> compare_with_source(const Members& members, const Record& record,
                                     const OnProgress& on_progress) {
  ASSIGN_OR_RETURN(const auto servers, open_servers(members, record.source));
  Compared compared;
  std::vector<std::string> differences;
  const auto names = tables_to_compare(servers, record.databases);
  for (const auto& name : names) {
    const std::string title = fmt::format("Comparing {} (table {} of {}): ", to_string(name),
                                          ++compared.tables, names.size());
    auto readings = read_table(servers, name,
                               [&](const std::string& rows) { return on_progress(title + rows); });
    if (!readings) return std::move(readings).error().within("cannot compare " + to_string(name));
    compared.rows += readings->front().table.rows;
    if (const std::string text = difference_from_source(*readings); !text.empty())
      differences.push_back(to_string(name) + " (" + text + ")");
    if (differences.size() == kMaxDifferences) break;
  }
  if (differences.empty()) return compared;
  return refusal(Reason::ImportDataDiffers,
                 "the checksums differ, so the cluster keeps following the source",
                 {"Somebody wrote to these tables in the cluster, or on the source with "
                  "sql_log_bin = 0.",
                  std::move(differences),
                  {"Correct the tables in the cluster, and run `skep import cutover` again.",
                   "Or keep using the source, and start over after `skep import abort`."}});
}

}  // namespace skep::coordinator::live_import
