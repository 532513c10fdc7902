#include "coordinator/import/live/definitions.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/strings.h"

namespace skep::coordinator::live_import {
namespace {

// Triggers that have the same event must be created in their order.
constexpr const char* kListPrograms = R"(
SET character_set_results = binary;
SELECT type, db, name FROM mysql.proc ORDER BY type;
SELECT 'TRIGGER', TRIGGER_SCHEMA, TRIGGER_NAME FROM information_schema.TRIGGERS ORDER BY ACTION_ORDER;
SELECT 'EVENT', db, name FROM mysql.event)";
// MySQL 8 has no mysql.proc and no mysql.event.
constexpr const char* kListProgramsOfMysql = R"(
SET character_set_results = binary;
SELECT ROUTINE_TYPE, ROUTINE_SCHEMA, ROUTINE_NAME FROM information_schema.ROUTINES ORDER BY 1;
SELECT 'TRIGGER', TRIGGER_SCHEMA, TRIGGER_NAME FROM information_schema.TRIGGERS ORDER BY ACTION_ORDER;
SELECT 'EVENT', EVENT_SCHEMA, EVENT_NAME FROM information_schema.EVENTS)";

Argv tables_and_views(const ServerFacts& facts) {
  Argv options{"--skip-triggers", "--no-data", "--no-create-db", "--databases", "--"};
  for (const auto& [name, collation] : facts.databases) options.push_back(name);
  return options;
}

Argv grant_tables(const ServerFacts& facts) {
  if (facts.is_mysql()) {
    Argv tables{"mysql", "user", "db", "tables_priv", "columns_priv", "procs_priv", "proxies_priv"};
    if (facts.series() != "5.7") tables.emplace_back("role_edges");
    return tables;
  }
  const char* accounts = facts["version"].starts_with("10.3.") ? "user" : "global_priv";
  return {"mysql",        accounts,     "db",           "tables_priv",
          "columns_priv", "procs_priv", "proxies_priv", "roles_mapping"};
}

/// skep.yaml may have created a database already. Tables that the source creates later inherit the
/// collation, so it must be the same on both sides.
std::string create_databases(const Catalog& catalog) {
  std::string sql;
  for (const auto& [name, collation] : catalog.databases) {
    sql += fmt::format("CREATE DATABASE {0};\nALTER DATABASE {0} COLLATE {1};\n",
                       quote_identifier(name), quote_string(collation));
  }
  return sql;
}

/// `name` has the type, database and name.
Result<dump::CatalogProgram> read_program(SqlSession& source, const SqlRow& name) {
  const std::string& type = name[0];
  ASSIGN_OR_RETURN(const auto rows,
                   source.query(fmt::format("SET sql_mode = '{}'; SHOW CREATE {} {}.{}",
                                            type.starts_with("PACKAGE") ? "ORACLE" : "", type,
                                            quote_identifier(name[1]), quote_identifier(name[2]))));
  // The columns are the name, sql_mode, an event's time zone, the statement and three settings.
  const std::size_t statement = type == "EVENT" ? 3 : 2;
  if (rows.size() != 1 || rows.front().size() < statement + 4)
    return Error{Code::Corrupt, "the source sent a malformed definition"};
  const SqlRow& row = rows.front();
  return dump::CatalogProgram{row[statement],
                              {.database = name[1],
                               .sql_mode = row[1],
                               .character_set = row[statement + 1],
                               .collation = row[statement + 2],
                               .database_collation = row[statement + 3],
                               .time_zone = type == "EVENT" ? row[2] : ""}};
}

/// Asks for each program by itself. In a dump, its text could pose as further statements.
Result<std::vector<dump::CatalogProgram>> read_programs(const Member& member, const Source& source,
                                                        const ServerFacts& facts) {
  ASSIGN_OR_RETURN(const auto session, member.connect_to(source));
  ASSIGN_OR_RETURN(
      const auto names,
      session->query(facts.is_mysql() ? kListProgramsOfMysql : kListPrograms, kLongTimeout));
  std::vector<dump::CatalogProgram> programs;
  for (const SqlRow& name : names) {
    if (name.size() != 3 || !facts.databases.contains(name[1])) continue;
    auto program = read_program(*session, name);
    if (!program)
      return std::move(program).error().within("cannot read " + name[1] + "." + name[2]);
    programs.push_back(std::move(*program));
  }
  return programs;
}

Result<std::vector<dump::Step>> convert_all(dump::Converter& converter, const dump::Server& server,
                                            const std::string& sql) {
  dump::Splitter splitter(server);
  ASSIGN_OR_RETURN(auto statements, splitter.feed(sql + "\n"));
  RETURN_IF_ERROR(splitter.finish());
  std::vector<dump::Step> steps;
  for (dump::Statement& statement : statements) {
    if (auto step = converter.convert(std::move(statement))) steps.push_back(std::move(*step));
  }
  return steps;
}

}  // namespace

Result<Catalog> read_catalog(const Member& member, const Source& source, const ServerFacts& facts) {
  Catalog catalog{.databases = facts.databases};
  ASSIGN_OR_RETURN(catalog.tables, member.dump_from(source, tables_and_views(facts)));
  ASSIGN_OR_RETURN(catalog.programs, read_programs(member, source, facts));
  ASSIGN_OR_RETURN(catalog.accounts, member.dump_from(source, grant_tables(facts)));
  return catalog;
}

Result<Definitions> convert_catalog(const Catalog& catalog, const std::string& importer,
                                    dump::Target target) {
  target.runs_events = true;  // The source does, perhaps even after the cutover.
  const auto names_importer = [&](const std::string& sql) {
    return contains(sql, "DEFINER=" + quote_identifier(importer) + "@") ||
           contains(sql, "DEFINER=\"" + importer + "\"@");
  };
  if (!names_importer(catalog.tables) &&
      std::ranges::none_of(catalog.programs, names_importer, &dump::CatalogProgram::statement))
    target.declared_users.insert(importer);
  dump::Converter converter(target);
  const std::string sql =
      create_databases(catalog) + catalog.tables + "USE mysql;\n" + catalog.accounts;
  ASSIGN_OR_RETURN(auto steps, convert_all(converter, target.server, sql));
  for (const dump::CatalogProgram& program : catalog.programs) converter.add(program);
  dump::Scan scan = std::move(converter).finish();
  return Definitions{std::move(target), std::move(steps), std::move(scan)};
}

}  // namespace skep::coordinator::live_import
