#include "coordinator/cli/commands/live_import/record.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <utility>

#include "common/json.h"

namespace skep::coordinator::live_import {
namespace {

constexpr const char* kStateUuid =
    "(SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS"
    " WHERE VARIABLE_NAME = 'WSREP_CLUSTER_STATE_UUID')";

constexpr const char* kFindRecordTable =
    "SELECT 1 FROM information_schema.TABLES"
    " WHERE TABLE_SCHEMA = 'skep' AND TABLE_NAME = 'live_import'";

constexpr const char* kCreateRecordTable = R"(
CREATE DATABASE IF NOT EXISTS skep;
CREATE TABLE IF NOT EXISTS skep.live_import
  (id INT PRIMARY KEY, record JSON NOT NULL, state_uuid BINARY(36) NOT NULL) ENGINE=InnoDB;
)";

}  // namespace

Result<std::optional<Record>> read_record(const Member& member) {
  auto rows = member.query(kFindRecordTable);
  if (rows && !rows->empty()) {
    rows = member.query(
        fmt::format("SELECT record, state_uuid <> {} FROM skep.live_import", kStateUuid));
  }
  if (!rows) return std::move(rows).error();
  if (rows->empty()) return std::optional<Record>();

  const Json document = parse_json(rows->front().front()).value_or(Json());
  auto source = parse_source_url(json_string(document, "url"));
  if (!source) return Error{Code::Corrupt, "the table skep.live_import is damaged; drop it"};
  Record record{.source = std::move(*source),
                .copied = json_bool(document, "copied"),
                .restored = rows->front().back() == "1"};
  record.source.ca = json_string(document, "ca");
  for (const auto& name : json_strings(document, "databases")) record.databases.insert(name);
  for (const auto& name : json_strings(document, "unrelated")) record.unrelated.insert(name);
  return std::optional(std::move(record));
}

Result<void> write_record(const Member& member, const Record& record) {
  const Json document{{"url", record.source.url()},
                      {"ca", record.source.ca},
                      {"databases", record.databases},
                      {"unrelated", record.unrelated},
                      {"copied", record.copied}};
  return member.execute(
      fmt::format("{} SET @uuid = {}; REPLACE INTO skep.live_import VALUES (1, {}, @uuid)",
                  kCreateRecordTable, kStateUuid, quote_string(dump_json(document))));
}

Result<void> remove_record(const Member& member) {
  return member.execute("DROP TABLE IF EXISTS skep.live_import");
}

}  // namespace skep::coordinator::live_import
