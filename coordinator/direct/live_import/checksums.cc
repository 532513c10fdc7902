#include "coordinator/direct/live_import/checksums.h"

#include <fmt/format.h>

#include <set>
#include <utility>
#include <vector>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/direct/verify_data/scan.h"

namespace skep::coordinator::live_import {
namespace {

constexpr std::size_t kMaxDifferences = 20;

/// Returns the source's tables, and those that members have in the imported databases.
std::set<protocol::TableName> tables_to_compare(const std::vector<protocol::Tables>& listings,
                                                std::set<std::string> databases) {
  for (const auto& [name, table] : listings.front()) databases.insert(name.database);
  std::set<protocol::TableName> names;
  for (const auto& listing : listings) {
    for (const auto& [name, table] : listing) {
      if (databases.contains(name.database)) names.insert(name);
    }
  }
  return names;
}

std::string describe_reading(const verify_data::Reading& reading) {
  return configured_name(reading.node).value + ": " +
         (reading.table ? plural(reading.rows, "row") : "no such table");
}

}  // namespace

std::string difference_from_source(const verify_data::Readings& readings) {
  const verify_data::Reading& source = readings.front();
  std::vector<std::string> parts;
  for (const auto& reading : readings) {
    if (verify_data::has_same_content(source, reading)) continue;
    parts.push_back(describe_reading(reading));
    if (!source.table || !reading.table || source.rows != reading.rows) continue;
    parts.back() +=
        source.table->columns == reading.table->columns ? ", other values" : ", other columns";
  }
  return parts.empty() ? "" : describe_reading(source) + "; " + join(parts, "; ");
}

Result<Compared> compare_with_source(const Members& members, const Record& record,
                                     const OnProgress& on_progress) {
  std::vector<verify_data::Member> servers{
      {NodeId("source"), [&](const Grants&) { return members.front().connect_to(record.source); }}};
  for (const Member& member : members)
    servers.push_back(
        {member.name, [&member](const Grants& grants) { return member.connect_as(grants); }});
  ASSIGN_OR_RETURN(auto sessions, verify_data::Sessions::open(servers, {"SELECT ON *.*"}));
  RETURN_IF_ERROR(sessions.query(
      "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY; SAVEPOINT aligned;", kLongTimeout));
  ASSIGN_OR_RETURN(auto listers, verify_data::Sessions::open(servers, {kDescribeTables}));
  ASSIGN_OR_RETURN(const auto listed, listers.query(protocol::list_tables_sql(), kLongTimeout));
  std::vector<protocol::Tables> listings;
  for (const auto& rows : listed) listings.push_back(protocol::parse_tables(rows));

  Compared compared;
  std::vector<std::string> differences;
  const auto names = tables_to_compare(listings, record.databases);
  for (const auto& name : names) {
    const std::string title = fmt::format("Comparing {} (table {} of {}): ", to_string(name),
                                          ++compared.tables, names.size());
    RETURN_IF_ERROR(on_progress(title));
    auto readings = verify_data::empty_readings(servers, listings, name);
    auto read =
        verify_data::read_table(sessions, name, readings, verify_data::Pace::Full,
                                [&](const std::string& rows) { (void)on_progress(title + rows); });
    if (!read) return std::move(read).error().within("cannot compare " + to_string(name));
    compared.rows += readings.front().rows;
    if (const std::string text = difference_from_source(readings); !text.empty())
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
