#include "agent/live_import/queries.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "agent/clients/database.h"
#include "agent/clients/own_table.h"
#include "agent/effects/limits.h"
#include "agent/effects/results.h"
#include "common/reasons/galera.h"
#include "common/sql.h"
#include "common/strings.h"
#include "protocol/limits.h"
#include "protocol/mariadb/open_accounts.h"
#include "protocol/mariadb/replica_hold.h"

namespace skep::agent::live_import {
namespace {

namespace replica_hold = protocol::replica_hold;
using replica_hold::kConnection;

constexpr const char* kFollowerTable = "import_follower";
/// In the directory of MariaDB's socket, which is the container's /run/mysqld.
constexpr const char* kAuthoritiesFile = "skep-import-ca.pem";
/// Limits a position to about 200 GTID domains.
constexpr std::size_t kMaxPositionBytes = 8'192;

// The engine is NULL if the table cannot be opened. Its rows then count as missing.
constexpr const char* kSelectEngine = R"sql(
SET @on_disk = (SELECT ENGINE <> 'BLACKHOLE' FROM information_schema.TABLES
  WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME = 'gtid_slave_pos'))sql";
constexpr const char* kSelectRecorded = R"sql(
IF @on_disk THEN
  SET @recorded = (SELECT GROUP_CONCAT(gtid) FROM (
    SELECT CONCAT_WS('-', domain_id, server_id, MAX(seq_no)) AS gtid FROM mysql.gtid_slave_pos
    WHERE server_id <> @@server_id GROUP BY domain_id, server_id) AS last);
ELSE
  SET @recorded = @@gtid_slave_pos;
END IF)sql";

// The version is read before the view. A holder that has come back and started in between then
// makes a claim fail. A row that a restore has brought back has another cluster's UUID. After an
// SST, the list of addresses can be shorter than the view, and then proves no holder absent.
constexpr std::string_view kSelectVersion = "SET @version = (SELECT version FROM {} LIMIT 1)";
constexpr std::string_view kSelectRow = R"sql(
SELECT id, @version, started_id, exact, LEFT(node, 255), LEFT(error, 1000),
  address = BINARY @@wsrep_node_incoming_address,
  address <> '' AND (FIND_IN_SET(address, BINARY (SELECT VARIABLE_VALUE
    FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'WSREP_INCOMING_ADDRESSES')) > 0
    OR (SELECT LENGTH(REGEXP_REPLACE(list.VARIABLE_VALUE, '[^,]', '')) + 1 < size.VARIABLE_VALUE
      FROM information_schema.GLOBAL_STATUS AS list JOIN information_schema.GLOBAL_STATUS AS size
      WHERE list.VARIABLE_NAME = 'WSREP_INCOMING_ADDRESSES'
      AND size.VARIABLE_NAME = 'WSREP_CLUSTER_SIZE')),
  position, earlier_gtids, @@server_id, @@gtid_binlog_state, @recorded, @on_disk
FROM {} WHERE cluster = BINARY (SELECT VARIABLE_VALUE
  FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'WSREP_CLUSTER_STATE_UUID')
LIMIT 1)sql";
constexpr std::size_t kRowColumns = 14;

RunSql import_session(std::vector<std::string> statements) {
  statements.insert(statements.begin(), std::string(kOwnTableSession) +
                                            ", NAMES utf8mb4, group_concat_max_len = 65536");
  return {.socket = std::string(database::kSocket), .statements = std::move(statements)};
}

/// MariaDB quotes the statement that failed.
std::string without_password(const std::string& error) {
  const std::string upper = to_upper(error);
  return truncated(error.substr(0, std::min(upper.find("IDENTIFIED"), upper.find("PASSWORD"))),
                   kMaxReportTextBytes);
}

/// MariaDB logs a DROP with all the names that the client gave, also if some of them did not exist.
/// A Galera member logs the RENAME of a temporary table, but not the table. In both cases the
/// statement has done here what it did on the source. `error` quotes it.
bool is_harmless_failure(unsigned number, const std::string& error) {
  constexpr unsigned kDropOfUnknownTable = 1051;
  constexpr unsigned kDropOfUnknownSequence = 4091;
  constexpr unsigned kNoSuchTable = 1146;
  const std::size_t quote = error.find(". Query: '");
  if (quote == std::string::npos) return false;
  const std::string statement = join(split_fields(error.substr(quote)), " ");
  if (number == kNoSuchTable) return mentions_any(statement, {"rename table ", "rename tables "});
  return (number == kDropOfUnknownTable || number == kDropOfUnknownSequence) &&
         contains(statement, "'DROP ");
}

Replica parse_replica(const Rows& rows) {
  using namespace replica_hold::column;
  Replica replica;
  for (const SqlRow& row : rows.rows) {
    if (row.size() <= kUsingGtid || row[0] != kConnection) continue;
    replica = {.configured = true,
               .receiving = row[kIoRunning] != "No",
               .applying = row[kSqlRunning] != "No",
               .receive_errno = parse_integer<unsigned>(row[kIoErrno]).value_or(0),
               .apply_errno = parse_integer<unsigned>(row[kSqlErrno]).value_or(0),
               .receive_error = truncated(row[kIoErrno + 1], kMaxReportTextBytes),
               .apply_error = without_password(row[kSqlErrno + 1]),
               .skip_counter = parse_integer<std::uint64_t>(row[kSkipCounter]).value_or(0),
               .address = row[kSourceHost] + ":" + row[kSourcePort],
               .has_applied_all = contains(row[kSqlState], "has read all relay log")};
    replica.is_failure_harmless = is_harmless_failure(replica.apply_errno, row[kSqlErrno + 1]);
    const bool is_paused = !replica.applying && row[kUntil] == "None";
    const bool stops_at_file_position = row[kUntil] == "Master";
    const bool receives_without_failure = replica.receiving && replica.apply_errno == 0;
    replica.is_held = receives_without_failure && (is_paused || stops_at_file_position);
    replica.follows_by_file = row[kUsingGtid] == "No";
    // A start sets these filters, and a restart of the server clears them.
    if (contains(split(row[kIgnoredTables], ','), "skep.%"))
      replica.applied = FilePosition::parse(row[kAppliedFile] + ":" + row[kAppliedOffset]);
    // The source's clients choose the timestamps from which this is computed.
    if (const auto seconds = parse_integer<std::uint32_t>(row[kSecondsBehind]))
      replica.lag = std::min<Duration>(std::chrono::seconds(*seconds), protocol::kMaxDuration);
  }
  return replica;
}

Result<GtidPosition> parse_gtids(const std::string& list) {
  if (list.size() > kMaxPositionBytes) return Error{Code::Corrupt, "too many GTID domains"};
  return GtidPosition::parse(list);
}

Result<void> add_row(const SqlRow& cells, Observation& seen) {
  Row row;
  if (cells.size() != kRowColumns || !parse_integer_into(cells[0], row.id) ||
      !parse_integer_into(cells[1], row.version) || !parse_integer_into(cells[2], row.started_id))
    return Error{Code::Corrupt, "skep.import_follower is damaged"};
  row.exact = cells[3] == "1";
  row.node = NodeId(cells[4]);
  row.error = truncated(cells[5], kMaxReportTextBytes);
  if (cells[7] == "1") row.holder = Holder::InView;
  if (cells[6] == "1") row.holder = Holder::Self;
  row.file_position = FilePosition::parse(cells[8]);
  ASSIGN_OR_RETURN(row.checkpoint, parse_gtids(row.file_position ? "" : cells[8]));

  // The binary log also has the cluster's own GTIDs, and those of earlier imports.
  const std::vector<std::string> earlier = split(cells[9], ',');
  const auto is_own = [&](const std::string& gtid) {
    return contains(gtid, "-" + cells[10] + "-");
  };
  std::vector<std::string> logged = split(cells[11], ',');
  std::erase_if(logged,
                [&](const std::string& gtid) { return contains(earlier, gtid) || is_own(gtid); });
  ASSIGN_OR_RETURN(seen.logged, parse_gtids(join(logged, ",")));
  std::vector<std::string> recorded = split(cells[12], ',');
  std::erase_if(recorded, is_own);
  ASSIGN_OR_RETURN(seen.recorded, parse_gtids(join(recorded, ",")));
  seen.is_recorded_on_disk = cells[13] == "1";
  seen.row = std::move(row);
  return {};
}

/// Fails unless the row is as it was observed. Of concurrent writes, Galera certifies only one.
std::string update_row(const Row& row, const std::string& assignments) {
  return fmt::format(
      "BEGIN NOT ATOMIC UPDATE {} SET {} WHERE id = {} AND version = {} AND @@wsrep_on;"
      " IF ROW_COUNT() < 1 THEN SIGNAL SQLSTATE '40001' SET MESSAGE_TEXT = 'the row has changed';"
      " END IF; END",
      base_table(kFollowerTable), assignments, row.id, row.version);
}

/// MariaDB reconnects once at once, and after that only when MASTER_CONNECT_RETRY has passed.
std::string site_options(const SiteTerms& site) {
  return fmt::format(
      "MASTER_CONNECT_RETRY = 31536000, MASTER_HEARTBEAT_PERIOD = 2, MASTER_DELAY = {},"
      " IGNORE_DOMAIN_IDS = ({})",
      site.delay / 1s, protocol::binlog_identity(site.source).local_domain);
}

std::string assign_position(const Change& change) {
  return "position = " +
         quote_string(change.file_position ? change.file_position->text() : change.position.text());
}

std::string start_options(const std::optional<FilePosition>& position) {
  if (!position) return "MASTER_USE_GTID = slave_pos";
  return fmt::format("MASTER_USE_GTID = no, MASTER_LOG_FILE = {}, MASTER_LOG_POS = {}",
                     quote_string(position->file), position->offset);
}

std::string change_source(const Change& start, const protocol::ImportSpec& spec,
                          const std::optional<SiteTerms>& site) {
  const bool verified = !spec.authorities.empty();
  return fmt::format(
      "CHANGE MASTER TO MASTER_HOST = {}, MASTER_PORT = {}, MASTER_USER = {}, MASTER_PASSWORD = {},"
      " MASTER_SSL = {:d}, MASTER_SSL_VERIFY_SERVER_CERT = {:d}, MASTER_SSL_CA = '{}',"
      " {}, {}",
      quote_string(spec.host), spec.port, quote_string(spec.user),
      quote_string(spec.password.reveal()), spec.tls, verified,
      verified ? fmt::format("/run/mysqld/{}", kAuthoritiesFile) : "",
      start_options(start.file_position), site ? site_options(*site) : "MASTER_CONNECT_RETRY = 5");
}

/// IDEMPOTENT lets a DROP of a missing table succeed. But it also makes CREATE TABLE drop an
/// existing table, and only on this member. So it is for the times when a failed DROP could not be
/// skipped.
std::string set_ddl_mode(bool can_skip) {
  return fmt::format("SET GLOBAL slave_ddl_exec_mode = '{}'", can_skip ? "STRICT" : "IDEMPOTENT");
}

/// With a file position, the row also gets the cluster's own GTID. If the follower is lost,
/// `skep import` counts the transactions after both. One that is skipped would spoil that count.
std::string record_start(const Change& start, const Observation& seen) {
  std::string assignments =
      "version = version + 1, started_id = id, exact = FALSE, " + assign_position(start);
  if (start.file_position) {
    assignments += seen.replica.skip_counter == 0 ? ", earlier_gtids = @@gtid_binlog_pos"
                                                  : ", earlier_gtids = ''";
  }
  return update_row(*seen.row, assignments);
}

std::vector<Effect> start_replica(const Change& start, const Observation& seen,
                                  const protocol::ImportSpec& spec,
                                  const std::optional<SiteTerms>& site) {
  GtidPosition requested = site ? site->skipped : GtidPosition{};
  requested.domains.insert(start.position.domains.begin(), start.position.domains.end());
  const bool has_end = site && !site->until.empty();
  RunSql sql = import_session(
      {fmt::format("SET sql_log_off = 1, long_query_time = 86400, default_master_connection = '{}'",
                   kConnection),
       // A crash can leave the connection's files incomplete.
       seen.replica.configured ? "RESET SLAVE ALL" : "DO 0",
       "SET GLOBAL gtid_slave_pos = " + quote_string(requested.text()),
       change_source(start, spec, site),
       "SET GLOBAL slave_parallel_mode = 'none', GLOBAL replicate_wild_ignore_table = " +
           quote_string(join(spec.ignored_tables, ",")),
       set_ddl_mode(!has_end),
       // With wsrep_restart_slave, the replica would come back by itself after a partition.
       fmt::format("SET GLOBAL wsrep_restart_slave = OFF, GLOBAL sql_slave_skip_counter = {}",
                   seen.replica.skip_counter),
       has_end ? "START SLAVE UNTIL master_gtid_pos = " + quote_string(site->until)
               : "START SLAVE"});
  // A member whose row has changed must leave its table alone, which is evidence of the position.
  // Without the table, the connection is that evidence, and must exist before the row is inexact.
  const bool is_table_evidence = seen.is_recorded_on_disk && !start.file_position;
  sql.statements.insert(is_table_evidence ? sql.statements.begin() + 2 : sql.statements.end() - 1,
                        record_start(start, seen));
  // A site that loses power sends no FIN.
  if (site) sql.statements.insert(sql.statements.end() - 1, "SET GLOBAL slave_net_timeout = 10");
  // The end of an earlier hold would clear the UNTIL, and its position is of another connection.
  sql.statements.insert(sql.statements.begin() + 1, replica_hold::prevent());
  return {ReplaceFile{.path = fmt::format("{}/{}", database::kSocketDirectory, kAuthoritiesFile),
                      .text = spec.authorities},
          std::move(sql)};
}

/// Each member changes its own table, because the cluster refuses DDL that is not for InnoDB.
RunSql record_in_memory() {
  return import_session(
      {"SET sql_log_bin = OFF, wsrep_on = OFF, enforce_storage_engine = NULL,"
       " sql_mode = 'NO_ENGINE_SUBSTITUTION'",
       "INSTALL PLUGIN IF NOT EXISTS blackhole SONAME 'ha_blackhole'",
       "ALTER TABLE mysql.gtid_slave_pos ENGINE = BLACKHOLE"});
}

/// Outside the Primary Component, MariaDB accepts these statements only with wsrep_on = OFF.
RunSql stop_replica(bool remove) {
  RunSql sql = import_session({"SET wsrep_on = OFF", fmt::format("STOP SLAVE '{}'", kConnection)});
  if (remove) sql.statements.push_back(fmt::format("RESET SLAVE '{}' ALL", kConnection));
  return sql;
}

}  // namespace

std::vector<Effect> observation_queries() {
  const std::string table = base_table(kFollowerTable);
  return {import_session({"SHOW ALL SLAVES STATUS"}),
          import_session({"SHOW GLOBAL STATUS WHERE Variable_name IN"
                          " ('wsrep_ready', 'wsrep_last_committed')"}),
          import_session({fmt::format(kSelectVersion, table), kSelectEngine, kSelectRecorded,
                          fmt::format(kSelectRow, table)})};
}

Effect lock_open_accounts() {
  return import_session({protocol::lock_open_accounts_sql()});
}

Result<Observation> read_observation(std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(const Rows replicas, as<Rows>(results[0]));
  ASSIGN_OR_RETURN(const Rows galera, as<Rows>(results[1]));
  Observation seen{.replica = parse_replica(replicas)};
  for (const SqlRow& status : galera.rows) {
    if (status.front() == "wsrep_ready") seen.in_primary = status.back() == "ON";
    if (status.front() == "wsrep_last_committed") parse_integer_into(status.back(), seen.seqno);
  }
  const auto rows = as<Rows>(results[2]);
  if (!rows) {
    seen.row_is_known = rows.error().reason == Reason::SqlTableMissing;
  } else {
    // A row that Skep cannot have written counts as missing.
    seen.row_is_known = true;
    if (!rows->rows.empty()) (void)add_row(rows->rows[0], seen);
  }
  return seen;
}

std::vector<Effect> change_effects(const Change& change, const Observation& seen,
                                   const protocol::ImportSpec& spec, const NodeId& self,
                                   const std::optional<SiteTerms>& site) {
  const auto write = [&](const std::string& assignments) -> std::vector<Effect> {
    return {import_session({update_row(*seen.row, assignments)})};
  };
  const std::string position = assign_position(change);
  switch (change.action) {
    case Action::StopReceiving:
      // A hold may have begun since the observation, and the applier could not start again later.
      return {import_session({set_ddl_mode(false), replica_hold::prevent(),
                              fmt::format("STOP SLAVE '{}' IO_THREAD", kConnection)})};
    case Action::SkipFailed:
      return {import_session({fmt::format("SET default_master_connection = '{}'", kConnection),
                              replica_hold::prevent(), replica_hold::skip_failed()})};
    case Action::EndHold:
      return {import_session({replica_hold::resume_after(Duration{0})})};
    case Action::Stop:
    case Action::Remove:
      return {stop_replica(change.action == Action::Remove)};
    case Action::RecordInMemory:
      return {record_in_memory()};
    case Action::ForgetRecorded:
      return {import_session({"SET GLOBAL gtid_slave_pos = ''"})};
    case Action::Claim:
      return write("version = version + 1, address = @@wsrep_node_incoming_address, node = " +
                   quote_string(self.value));
    case Action::Start:
      return start_replica(change, seen, spec, site);
    case Action::Checkpoint:
      return write(position);
    case Action::Fail:
      return write(fmt::format(
          "version = version + 1, exact = TRUE, {}, error = {}", position,
          quote_string(fmt::format("{} {}", seen.replica.apply_errno, seen.replica.apply_error))));
    case Action::Finish:
      return write("version = version + 1, exact = TRUE, " + position);
    case Action::Resign:
      return write("version = version + 1, address = '', node = ''");
    case Action::None:
      break;
  }
  return {};
}

}  // namespace skep::agent::live_import
