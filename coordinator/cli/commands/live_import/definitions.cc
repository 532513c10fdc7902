#include "coordinator/cli/commands/live_import/definitions.h"

#include <fmt/format.h>

#include <utility>

#include "common/strings.h"
#include "coordinator/dump/line_map.h"

namespace skep::coordinator::live_import {
namespace {

Argv for_all_databases(Argv options, const ServerFacts& facts) {
  options.insert(options.end(), {"--no-data", "--no-create-db", "--databases", "--"});
  for (const auto& [name, collation] : facts.databases) options.push_back(name);
  return options;
}

Argv grant_tables(const ServerFacts& facts) {
  const char* accounts = facts["version"].starts_with("10.3.") ? "user" : "global_priv";
  return {"mysql",        accounts,     "db",           "tables_priv",
          "columns_priv", "procs_priv", "proxies_priv", "roles_mapping"};
}

/// skep.yaml may have created a database already. Tables that the source creates later inherit the
/// collation, so it must be the same on both sides.
std::string create_databases(const ServerFacts& facts) {
  std::string sql;
  for (const auto& [name, collation] : facts.databases) {
    sql += fmt::format("CREATE DATABASE {0};\nALTER DATABASE {0} COLLATE {1};\n",
                       quote_identifier(name), quote_string(collation));
  }
  return sql;
}

Result<std::string> convert_all(dump::Converter& converter, const std::string& sql) {
  dump::Splitter splitter;
  auto statements = splitter.feed(sql + "\n");
  if (!statements) return std::move(statements).error();
  if (auto ended = splitter.finish(); !ended) return std::move(ended).error();
  dump::LineMap lines;
  std::string input;
  for (dump::Statement& statement : *statements) {
    if (const auto converted = converter.convert(std::move(statement)))
      input += lines.add(*converted);
  }
  return input;
}

}  // namespace

Result<Definitions> read_definitions(const Member& member, const Source& source,
                                     const ServerFacts& facts, dump::Target target) {
  const auto tables =
      member.dump_from(source, for_all_databases({"--routines", "--skip-triggers"}, facts));
  if (!tables) return tables.error();
  const auto triggers =
      member.dump_from(source, for_all_databases({"--events", "--no-create-info"}, facts));
  if (!triggers) return triggers.error();
  const auto accounts = member.dump_from(source, grant_tables(facts));
  if (!accounts) return accounts.error();

  const std::string definer = "DEFINER=" + quote_identifier(source.user) + "@";
  if (!contains(*tables, definer) && !contains(*triggers, definer))
    target.declared_users.insert(source.user);
  dump::Converter converter(target);
  auto before = convert_all(converter, create_databases(facts) + *tables);
  if (!before) return std::move(before).error();
  auto after = convert_all(converter, *triggers + "USE mysql;\n" + *accounts);
  if (!after) return std::move(after).error();
  return Definitions{std::move(*before), std::move(*after), std::move(converter).finish()};
}

}  // namespace skep::coordinator::live_import
