#include "coordinator/import/live/position.h"

#include <fmt/format.h>

#include <string_view>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/import/live/member.h"
#include "coordinator/import/sessions.h"

namespace skep::coordinator::live_import {
namespace {

using protocol::FilePosition;

constexpr const char* kSnapshotOfMariadb = R"(
START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY;
SAVEPOINT aligned;
SELECT MAX(IF(VARIABLE_NAME = 'BINLOG_SNAPSHOT_FILE', VARIABLE_VALUE, NULL)),
    MAX(IF(VARIABLE_NAME = 'BINLOG_SNAPSHOT_POSITION', VARIABLE_VALUE, NULL))
  FROM information_schema.SESSION_STATUS)";

// This is one piece of input, so the lock does not depend on the coordinator. If the member is lost
// meanwhile, wait_timeout ends it.
constexpr std::string_view kSnapshotOfMysql = R"(
SET @wait_timeout = @@wait_timeout, wait_timeout = 5, lock_wait_timeout = 2;
FLUSH NO_WRITE_TO_BINLOG TABLES WITH READ LOCK;
START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY;
{};
UNLOCK TABLES;
SET wait_timeout = @wait_timeout, lock_wait_timeout = DEFAULT;
SAVEPOINT aligned)";

Result<FilePosition> parse_place(const std::vector<SqlRow>& rows) {
  std::optional<FilePosition> place;
  if (rows.size() == 1 && rows[0].size() >= 2)
    place = FilePosition::parse(rows[0][0] + ":" + rows[0][1]);
  if (!place) return Error{Code::Corrupt, "the source did not report its binary log position"};
  return *std::move(place);
}

}  // namespace

Result<SourcePosition> SourcePosition::parse(const std::string& text) {
  if (auto place = FilePosition::parse(text)) return SourcePosition{.file = std::move(place)};
  ASSIGN_OR_RETURN(auto parsed, GtidPosition::parse(text));
  return SourcePosition{.gtids = std::move(parsed)};
}

std::string SourcePosition::remainder_to(const SourcePosition& target) const {
  if (!target.file) {
    const std::uint64_t count = gtids.distance_to(target.gtids);
    return count == 0 ? "" : plural(count, "transaction");
  }
  if (file && !file->is_before(*target.file)) return "";
  if (file && file->file == target.file->file)
    return format_bytes({target.file->offset - file->offset});
  return "the logs up to " + target.file->file;
}

Result<SourcePosition> read_binlog_position(SqlSession& source, const ServerFacts& facts) {
  if (!facts.is_mysql()) {
    ASSIGN_OR_RETURN(const auto gtids, source.query_value("SELECT @@gtid_binlog_pos"));
    return SourcePosition::parse(gtids);
  }
  ASSIGN_OR_RETURN(const auto rows, source.query(show_binlog_status(facts)));
  ASSIGN_OR_RETURN(auto place, parse_place(rows));
  return SourcePosition{.file = std::move(place)};
}

Result<FilePosition> start_source_snapshot(SqlSession& source, const ServerFacts& facts) {
  const auto rows =
      source.query(facts.is_mysql() ? fmt::format(kSnapshotOfMysql, show_binlog_status(facts))
                                    : kSnapshotOfMariadb,
                   kLongTimeout);
  if (rows) return parse_place(*rows);
  if (error_number(rows.error()) != "1205") return rows.error();
  return refusal(Reason::ImportSourceBusy, "the source is too busy for a snapshot",
                 {.cause = "MySQL needs a global lock for a moment, and a long statement is in "
                           "the way.",
                  .fix = {"Repeat the command once that has ended. SHOW PROCESSLIST lists it."}});
}

Result<SourcePosition> position_at(SqlSession& source, const ServerFacts& facts,
                                   const FilePosition& place) {
  if (facts.is_mysql()) return SourcePosition{.file = place};
  ASSIGN_OR_RETURN(const auto gtids,
                   source.query_value(fmt::format("SELECT BINLOG_GTID_POS({}, {})",
                                                  quote_string(place.file), place.offset),
                                      kLongTimeout));
  if (gtids == "NULL")
    return Error{Code::Corrupt, "the source's binary logs do not have " + place.text()};
  return SourcePosition::parse(gtids);
}

}  // namespace skep::coordinator::live_import
