#include "coordinator/import/live/copy.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/explanation.h"
#include "common/load_grants.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/import/live/rows.h"
#include "coordinator/import/loader.h"
#include "coordinator/import/sessions.h"

namespace skep::coordinator::live_import {
namespace {

/// An INSERT is at most this large, unless it has only one row.
constexpr Bytes kBatchSize = kib(512);

constexpr const char* kShowDdlCounters =
    "SHOW GLOBAL STATUS WHERE LOWER(Variable_name) RLIKE"
    " '^com_(create|alter|drop|rename|grant|revoke)' AND Variable_name NOT LIKE '%temporary%'";

Result<void> copy_table(SqlSession& source, SqlSession& target, const protocol::TableName& name,
                        const protocol::Table& table, const OnProgress& on_progress) {
  const std::string prefix = insert_prefix(name, table);
  std::string batch;
  std::uint64_t count = 0;
  const auto flush = [&]() -> Result<void> {
    RETURN_IF_ERROR(on_progress(
        fmt::format("{} of about {} rows", count, std::max(count, table.estimated_rows))));
    if (batch.empty()) return {};
    return target.send(prefix + std::exchange(batch, {}) + ";\n", kLongTimeout);
  };
  const auto add = [&](const SqlRow& row) -> Result<void> {
    ASSIGN_OR_RETURN(const auto literal, row_literal(table, row));
    if (batch.size() + literal.size() > kBatchSize.count) {
      RETURN_IF_ERROR(flush());
    }
    batch.append(batch.empty() ? "" : ",").append(literal);
    ++count;
    return {};
  };
  // Its metadata locks would block DDL on the source.
  const std::string select = select_rows_sql(name, table) + protocol::kReleaseTables;
  RETURN_IF_ERROR(source.for_each_row(select, add, kLongTimeout));
  RETURN_IF_ERROR(flush());
  RETURN_IF_ERROR(target.receive(kLongTimeout));
  return {};
}

Result<void> copy_rows(SqlSession& source, const SourceSnapshot& snapshot, const Member& member,
                       const Grants& grants, const OnProgress& on_progress) {
  ASSIGN_OR_RETURN(const auto target, member.connect_as(grants));
  RETURN_IF_ERROR(target->send(fmt::format("SET {};\n", kLoadRowsUnchanged)));
  RETURN_IF_ERROR(source.send("SET character_set_results = binary;\n"));
  std::size_t number = 0;
  for (const auto& [name, table] : snapshot.tables) {
    const std::string title = fmt::format("Copying {} (table {} of {}): ", to_string(name),
                                          ++number, snapshot.tables.size());
    auto copied = copy_table(source, *target, name, table,
                             [&](const std::string& rows) { return on_progress(title + rows); });
    if (!copied) return std::move(copied).error().within("cannot copy " + to_string(name));
  }
  return source.send("COMMIT;\n");
}

}  // namespace

Result<std::string> read_ddl_marker(SqlSession& source) {
  ASSIGN_OR_RETURN(const auto counters, source.query(kShowDdlCounters));
  std::string marker;
  for (const SqlRow& counter : counters) marker += counter.back() + " ";
  return marker;
}

Result<SourceSnapshot> start_snapshot(SqlSession& source, const ServerFacts& facts,
                                      const std::string& ddl_marker) {
  ASSIGN_OR_RETURN(const auto place, start_source_snapshot(source, facts));
  ASSIGN_OR_RETURN(auto position, position_at(source, facts, place));
  ASSIGN_OR_RETURN(const auto tables, source.query(protocol::list_tables_sql(), kLongTimeout));
  ASSIGN_OR_RETURN(const auto marker, read_ddl_marker(source));
  if (marker != ddl_marker) {
    return refusal(Reason::ImportSourceBusy,
                   "the source's definitions changed while they were read; nothing was changed",
                   {.fix = {"Repeat the command while nobody changes tables or accounts there."}});
  }
  return SourceSnapshot{std::move(position), protocol::parse_tables(tables)};
}

Result<void> copy_snapshot(SqlSession& source, const SourceSnapshot& snapshot,
                           const Definitions& definitions, const Member& member,
                           const OnProgress& on_progress) {
  const auto steps = [&](const ImportWork::Run& run) -> Result<void> {
    for (const dump::Step& step : definitions.steps) {
      RETURN_IF_ERROR(on_progress("Creating tables"));
      RETURN_IF_ERROR(run(step));
    }
    return {};
  };
  const auto rows = [&]() -> Result<void> {
    // A column's default can use a sequence, which needs SELECT as well.
    const Grants grants = grants_on(definitions.scan.findings.databases, "SELECT, INSERT");
    RETURN_IF_ERROR(copy_rows(source, snapshot, member, grants, on_progress));
    return on_progress("Creating accounts and stored programs");
  };
  const auto loaded =
      load_import(member.in_container, definitions.target, definitions.scan, {steps, rows});
  return loaded ? Result<void>{} : loaded.error();
}

}  // namespace skep::coordinator::live_import
