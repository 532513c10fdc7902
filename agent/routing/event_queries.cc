// How does each member learn whether an event is enabled?
//
// MariaDB gives an event the status of its statement only on the member that ran it. The others
// store SLAVESIDE_DISABLED, for ENABLE and DISABLE alike, so a new writer would not know what to
// run. The agent of the member that knows therefore records the status in skep.event_status. The
// other agents apply it with an ALTER EVENT that is not replicated.
//
// A row counts only for the definition that it was recorded for, which the event's time of
// modification identifies. An event without such a row stays off: it is *held*. In the SQL below,
// `e` is an event in mysql.event, and `s` is its row in skep.event_status.

#include "agent/routing/event_queries.h"

#include <fmt/format.h>

#include <utility>

#include "agent/clients/connections.h"
#include "agent/clients/database.h"
#include "agent/clients/own_table.h"
#include "common/sql.h"
#include "common/strings.h"
#include "protocol/mariadb/events.h"

namespace skep::agent::routing {
namespace {

/// This member knows the status of `e`, and the table has no row, or one for an older definition,
/// or one that says "enabled" although the event is disabled or the row is from before a restore.
///
/// `modified` has whole seconds, so a status is recorded only once its second is over. An event
/// that has run for the last time is disabled without being modified.
constexpr std::string_view kIsUnrecorded =
    "e.status <> 'SLAVESIDE_DISABLED' AND e.modified < NOW() AND (s.id IS NULL"
    " OR s.modified < UNIX_TIMESTAMP(e.modified) OR s.modified = UNIX_TIMESTAMP(e.modified)"
    " AND s.enabled AND (e.status = 'DISABLED' OR s.cluster <> {}))";

/// The numbers are those of EventNeed. A row from before a restore has another cluster's UUID. It
/// can only disable an event, because the event may still be running where the backup came from.
/// Overdue events come first, so that the limit cannot hide them from a scheduler that is starting.
constexpr std::string_view kSelectEvents = R"sql(
SELECT *, past AND (need = 1 OR status = 'ENABLED') AS overdue FROM (SELECT CASE
    WHEN {unrecorded} THEN 0
    WHEN s.modified = UNIX_TIMESTAMP(e.modified) AND s.enabled AND s.cluster = {cluster}
      AND e.status = 'SLAVESIDE_DISABLED' THEN 1
    WHEN s.modified = UNIX_TIMESTAMP(e.modified) AND NOT s.enabled AND e.status <> 'DISABLED' THEN 2
    WHEN e.status = 'ENABLED' AND e.execute_at <= UTC_TIMESTAMP() THEN 3
    WHEN {held} AND e.modified < NOW() - INTERVAL 30 SECOND THEN 4
  END AS need, e.db, e.name, e.definer, UNIX_TIMESTAMP(e.modified), e.character_set_client,
  e.collation_connection, e.status, e.execute_at <= UTC_TIMESTAMP() AS past
  FROM {events}) AS events
WHERE need IS NOT NULL ORDER BY overdue IS NOT TRUE, need, db, name LIMIT 100)sql";

/// ALTER EVENT stores the session's user, time and character set in the event, so they are set to
/// what it has. The statement is parsed before that: some character sets can hide a quote.
constexpr std::string_view kSetStatus = R"sql(
BEGIN NOT ATOMIC
  PREPARE change_status FROM {alter};
  IF {allowed} AND EXISTS (SELECT 1 FROM mysql.event WHERE db = {database} AND name = {name}
      AND definer = {definer} AND UNIX_TIMESTAMP(modified) = {modified}) THEN
    SET timestamp = {modified}, character_set_client = {charset}, collation_connection = {collation};
    EXECUTE change_status;
    SET timestamp = DEFAULT, character_set_client = utf8mb4, character_set_connection = utf8mb4;
  END IF;
END)sql";

RunSql event_session(std::vector<std::string> statements) {
  statements.insert(statements.begin(),
                    std::string(kOwnTableSession) + ", NAMES utf8mb4, time_zone = '+00:00'");
  return {.socket = std::string(database::kSocket), .statements = std::move(statements)};
}

std::string quote_definer(const std::string& definer) {
  const std::size_t at = definer.rfind('@');
  std::string user = quote_identifier(definer.substr(0, at));
  if (at == std::string::npos || at + 1 == definer.size()) return user;
  return user + "@" + quote_identifier(definer.substr(at + 1));
}

}  // namespace

RunSql select_events(const protocol::NodeSpec& spec) {
  using namespace fmt::literals;
  const std::string cluster = quote_string(spec.galera.state_uuid);
  return event_session({fmt::format(
      kSelectEvents, "unrecorded"_a = fmt::format(kIsUnrecorded, cluster), "cluster"_a = cluster,
      "held"_a = protocol::is_held_event(cluster), "events"_a = protocol::events_with_status())});
}

std::vector<ScheduledEvent> parse_events(const Rows& rows) {
  std::vector<ScheduledEvent> events;
  for (const SqlRow& row : rows.rows) {
    if (row.size() != 10) continue;
    const auto need = parse_integer<std::uint8_t>(row[0]);
    const auto modified = parse_integer<std::int64_t>(row[4]);
    if (!need || !modified || *need > static_cast<std::uint8_t>(EventNeed::Held)) continue;
    events.push_back(
        {EventNeed{*need}, row[1], row[2], row[3], *modified, row[5], row[6], row[9] == "1"});
  }
  return events;
}

RunSql record_events(const protocol::NodeSpec& spec) {
  const std::string cluster = quote_string(spec.galera.state_uuid);
  return event_session(
      {protocol::record_event_status(cluster, "e.status = 'ENABLED'",
                                     fmt::format(kIsUnrecorded, cluster)),
       fmt::format("DELETE skep.event_status FROM {} WHERE @@wsrep_on AND id NOT IN"
                   " (SELECT CONVERT({} USING ascii) COLLATE ascii_bin FROM mysql.event AS e)",
                   base_table("event_status"), protocol::kEventKey)});
}

// A replicated ALTER EVENT would set the event to SLAVESIDE_DISABLED on all other members again.
RunSql change_locally(std::vector<std::string> statements) {
  statements.insert(statements.begin(), "SET wsrep_on = OFF, sql_log_bin = OFF");
  return event_session(std::move(statements));
}

std::string set_event_status(const ScheduledEvent& event, bool enabled, bool only_while_off) {
  using namespace fmt::literals;
  const std::string alter =
      fmt::format("ALTER DEFINER = {} EVENT {}.{} {}", quote_definer(event.definer),
                  quote_identifier(event.database), quote_identifier(event.name),
                  enabled ? "ENABLE" : "DISABLE");
  return fmt::format(kSetStatus, "alter"_a = quote_string(alter),
                     "allowed"_a = only_while_off ? "@@event_scheduler = 'OFF'" : "TRUE",
                     "database"_a = quote_string(event.database),
                     "name"_a = quote_string(event.name), "definer"_a = quote_string(event.definer),
                     "modified"_a = event.modified, "charset"_a = quote_string(event.character_set),
                     "collation"_a = quote_string(event.collation));
}

// The writer may have moved since the agent's last probe. With wsrep_sync_wait, the member first
// applies all that the cluster has committed, and fails outside the Primary component.
RunSql start_scheduler(const protocol::NodeSpec& spec, std::uint64_t version) {
  return event_session(
      {"SET wsrep_sync_wait = 1",
       fmt::format("SELECT version INTO @version FROM {} WHERE cluster = {}", base_table("writer"),
                   quote_string(spec.galera.state_uuid)),
       fmt::format("IF @version = {} THEN SET GLOBAL event_scheduler = ON; END IF", version)});
}

RunSql stop_scheduler(bool kill) {
  // A run has the command Connect. So has a client that is logging in, but that has a port.
  RunSql sql = close_connections(kill ? "COMMAND = 'Connect' AND HOST NOT LIKE '%:%'"
                                        " AND USER NOT IN ('system user', 'unauthenticated user')"
                                      : "FALSE");
  sql.statements.insert(sql.statements.end() - 1, "SET GLOBAL event_scheduler = OFF");
  return sql;
}

}  // namespace skep::agent::routing
