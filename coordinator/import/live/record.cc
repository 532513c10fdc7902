#include "coordinator/import/live/record.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/explanation.h"
#include "common/json.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/import/dump/target.h"
#include "coordinator/import/sessions.h"

namespace skep::coordinator::live_import {
namespace {

constexpr const char* kFindRecordTable =
    "SELECT 1 FROM information_schema.TABLES"
    " WHERE TABLE_SCHEMA = 'skep' AND TABLE_NAME = 'live_import'";

// local_writes.cc recognizes the second statement by its start, so it must be one line.
constexpr const char* kCreateRecordTable =
    "CREATE DATABASE IF NOT EXISTS skep; CREATE TABLE IF NOT EXISTS skep.live_import"
    " (id INT PRIMARY KEY, record JSON NOT NULL, state_uuid BINARY(36) NOT NULL) ENGINE=InnoDB;";

// The index hint refuses a view before it is opened.
constexpr const char* kSelectRecord =
    "SELECT LEFT(record, 16777216), state_uuid <> {} FROM skep.live_import USE INDEX (PRIMARY)"
    " WHERE id = 1 LIMIT 1";

Error damaged_record() {
  return {Code::Corrupt,
          "the table skep.live_import is damaged",
          Reason::ImportFailed,
          {.fix = {"skep import abort"}}};
}

/// The names become replication filters, and must not match the system's tables.
bool is_application_database(const std::string& name) {
  return !name.empty() && !dump::is_system_schema(name) && !contains(name, std::string(1, '\0'));
}

}  // namespace

Result<Session> lock_import(const Members& members) {
  // The lock is local to a member, so all commands take the first one that answers.
  Members by_name = members;
  std::ranges::sort(by_name, {}, &Member::name);
  for (const Member& member : by_name) {
    auto session = member.connect();
    if (!session) continue;
    const auto holder = (*session)->query_value(
        "SELECT IF(GET_LOCK('skep.import', 3), '', IS_USED_LOCK('skep.import'))");
    if (!holder) continue;
    if (holder->empty()) return session;
    return refusal(Reason::ImportInProgress, "another `skep import` is running",
                   {.fix = {"Wait for it. If its computer is gone, run:",
                            "skep sql " + member.name.value + " -e \"KILL " + *holder + "\""}});
  }
  return refusal(Reason::ImportNeedsAllMembers, "no member can be reached",
                 {.fix = {"skep status"}});
}

Result<void> check_can_continue(const std::optional<Record>& record, bool needs_copy) {
  if (record && record->restored) {
    return refusal(Reason::ImportStopped, "the import cannot continue after a restore",
                   {.fix = {"skep import abort"}});
  }
  if (needs_copy && (!record || !record->copied)) {
    return refusal(Reason::ImportNotStarted, "no server has been copied completely",
                   {.fix = {"skep import --from " + (record ? record->source.url() : "URL")}});
  }
  return {};
}

Result<Record> parse_record(const std::string& text) {
  const Json document = parse_json(text).value_or(Json());
  auto source = parse_source_url(json_string(document, "url"));
  if (!source || !source->password.empty()) return damaged_record();
  Record record{.source = std::move(*source), .copied = json_bool(document, "copied")};
  record.followed_by_agents = json_bool(document, "followed_by_agents");
  record.source.ca = json_string(document, "ca");
  for (const auto& name : json_strings(document, "databases")) record.databases.insert(name);
  for (const auto& entry : json_strings(document, "rights")) record.rights.insert(entry);
  for (const auto& name : json_strings(document, "unrelated")) {
    if (is_application_database(name)) record.unrelated.insert(name);
  }
  if (const auto gtid = protocol::parse_gtid(json_string(document, "comparison.own_gtid"))) {
    record.comparison = {
        .started_at = Utc(Duration(json_int(document, "comparison.started_at"))),
        .own_gtid = *gtid,
        .tables = static_cast<std::uint64_t>(json_int(document, "comparison.tables")),
        .rows = static_cast<std::uint64_t>(json_int(document, "comparison.rows"))};
  }
  if (!std::ranges::all_of(record.databases, is_application_database)) return damaged_record();
  return record;
}

Result<std::optional<Record>> read_record(const Member& member) {
  ASSIGN_OR_RETURN(const auto session, member.connect_as({"SELECT ON skep.*"}));
  auto rows = session->query(kFindRecordTable);
  if (rows && !rows->empty()) {
    rows = session->query(fmt::format(kSelectRecord, kStateUuid));
    const std::vector<std::string> wrong_column_or_index{"1054", "1176"};
    if (!rows && contains(wrong_column_or_index, error_number(rows.error())))
      return damaged_record();
  }
  if (!rows) return std::move(rows).error().within(member.name.value);
  if (rows->empty()) return std::optional<Record>();
  ASSIGN_OR_RETURN(auto record, parse_record(rows->front().front()));
  record.restored = rows->front().back() == "1";
  return std::optional(std::move(record));
}

Result<void> write_record(const Member& member, const Record& record) {
  Json document{{"url", record.source.url()},
                {"ca", record.source.ca},
                {"databases", record.databases},
                {"unrelated", record.unrelated},
                {"rights", record.rights},
                {"copied", record.copied},
                {"followed_by_agents", record.followed_by_agents}};
  if (const auto& comparison = record.comparison) {
    document["comparison"] = {{"started_at", comparison->started_at.time_since_epoch().count()},
                              {"own_gtid", to_string(comparison->own_gtid)},
                              {"tables", comparison->tables},
                              {"rows", comparison->rows}};
  }
  return member.execute(
      fmt::format("{} SET @uuid = {}; REPLACE INTO skep.live_import VALUES (1, {}, @uuid)",
                  kCreateRecordTable, kStateUuid, quote_string(dump_json(document))));
}

Result<void> remove_record(const Member& member) {
  return member.execute(
      "SET foreign_key_checks = 0; DROP VIEW IF EXISTS skep.live_import; DROP TABLE IF EXISTS "
      "skep.live_import");
}

}  // namespace skep::coordinator::live_import
