#include "agent/site/queries.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "agent/clients/database.h"
#include "agent/clients/garbd.h"
#include "agent/clients/own_table.h"
#include "agent/effects/results.h"
#include "agent/routing/member_role.h"
#include "common/job_account.h"
#include "common/reasons/galera.h"
#include "common/sql.h"
#include "common/strings.h"
#include "protocol/limits.h"
#include "protocol/mariadb/follower_table.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::site {
namespace {

constexpr OwnTable kRecordTable{
    .name = "site",
    .columns =
        "id tinyint(4), version bigint(20) unsigned, epoch bigint(20) unsigned,"
        " primary_site int(10) unsigned, phase varchar(16), request bigint(20) unsigned,"
        " highest_number int(10) unsigned, history varchar(255), former_history varchar(255),"
        " inherited varchar(4096), inherited_at bigint(20), heartbeat bigint(20)",
    .key = "id",
    .valid_row =
        "id = 1 AND version BETWEEN 1 AND 1 << 62 AND epoch BETWEEN 1 AND 1 << 62 AND"
        " phase IN ('serving', 'closing', 'closed', 'handed_over', 'superseded')"};
constexpr std::string_view kRecordColumns =
    "version, epoch, primary_site, phase, request, highest_number, history, former_history,"
    " inherited, inherited_at, heartbeat";

constexpr std::string_view kReportDefinition =
    "id tinyint(4), epoch bigint(20) unsigned, primary_site int(10) unsigned,"
    " closed_for bigint(20) unsigned, state varchar(32), position varchar(4096),"
    " lag_ms bigint(20), delay_ms bigint(20), series varchar(16), addresses varchar(1024),"
    " differs tinyint(1), written bigint(20)";
constexpr std::string_view kReportColumns =
    "epoch, primary_site, closed_for, state, position, lag_ms, delay_ms, series, addresses, "
    "differs, written";

constexpr std::string_view kNowInMilliseconds = "ROUND(UNIX_TIMESTAMP(NOW(3)) * 1000)";
constexpr std::size_t kMaxSiteAddresses = 16;
/// Each agent of a site needs at most three. So a site cannot use up the other's connections.
constexpr int kMaxSiteConnections = 32;
/// A comparison needs one. An abandoned one lasts until its statement or its idle timeout ends.
constexpr int kMaxComparisonConnections = 4;

/// A member outside the Primary Component may still answer this, so the query checks. Beside an
/// aggregate function, MariaDB 11.8 shows a Boolean variable as 0, hence the derived table.
constexpr std::string_view kSelectVariables = R"sql(
SELECT @@global.init_slave, @@global.read_only, @@global.tx_read_only, {role},
  CONCAT(uuid, ' ', HEX(@@wsrep_cluster_name)), VERSION(), @@gtid_binlog_pos, addresses, {now}
FROM (SELECT MAX(IF(VARIABLE_NAME = 'WSREP_CLUSTER_STATE_UUID', VARIABLE_VALUE, '')) AS uuid,
    MAX(IF(VARIABLE_NAME = 'WSREP_INCOMING_ADDRESSES', VARIABLE_VALUE, '')) AS addresses,
    MAX(VARIABLE_NAME = 'WSREP_READY' AND VARIABLE_VALUE = 'ON') AS ready
  FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME LIKE 'WSREP%') AS galera
WHERE ready)sql";

RunSql site_session(std::vector<std::string> statements) {
  statements.insert(statements.begin(), std::string(kOwnTableSession) + ", time_zone = '+00:00'");
  return {.socket = std::string(database::kSocket), .statements = std::move(statements)};
}

Utc parse_time(const std::string& milliseconds) {
  const Duration since_epoch{parse_integer<std::int64_t>(milliseconds).value_or(0)};
  return Utc(std::clamp<Duration>(since_epoch, Duration{0}, protocol::kMaxTime.time_since_epoch()));
}

std::optional<Duration> parse_duration(const std::string& milliseconds) {
  const auto count = parse_integer<std::uint32_t>(milliseconds);
  return count ? std::optional(Duration{*count}) : std::nullopt;
}

/// They are passed on to MariaDB and to its client library.
std::vector<std::string> valid_addresses(std::vector<std::string> addresses) {
  std::erase_if(addresses, [](const std::string& address) {
    const auto parts = split(address, ':');
    return parts.size() != 2 || parts[0].size() > 15 || split(parts[0], '.').size() != 4 ||
           !std::ranges::all_of(split(parts[0], '.'), is_digits) ||
           !parse_integer<std::uint16_t>(parts[1]);
  });
  if (addresses.size() > kMaxSiteAddresses) addresses.resize(kMaxSiteAddresses);
  return addresses;
}

std::optional<Record> parse_record(const Rows& rows) {
  if (rows.rows.size() != 1 || rows.rows[0].size() != 11) return std::nullopt;
  const SqlRow& row = rows.rows[0];
  Record record{.history = row[6],
                .former_history = row[7],
                .inherited = GtidPosition::parse(row[8]).value_or(GtidPosition{}),
                .inherited_at = parse_time(row[9]),
                .heartbeat = parse_time(row[10])};
  const auto phase = protocol::parse_enum<Phase>(row[3]);
  const bool is_valid = phase && parse_integer_into(row[0], record.version) &&
                        parse_integer_into(row[1], record.leadership.epoch) &&
                        parse_integer_into(row[2], record.leadership.primary) &&
                        parse_integer_into(row[4], record.request) &&
                        parse_integer_into(row[5], record.highest_number);
  if (!is_valid) return std::nullopt;
  record.phase = *phase;
  return record;
}

std::optional<Report> parse_report(const Rows& rows, Utc now) {
  if (rows.rows.size() != 1 || rows.rows[0].size() != 11) return std::nullopt;
  const SqlRow& row = rows.rows[0];
  Report report{
      .progress = {.state = protocol::parse_enum<protocol::FollowState>(row[3]).value_or(
                       protocol::FollowState::Waiting),
                   .position = GtidPosition::parse(row[4]).value_or(GtidPosition{}).text(),
                   .lag = parse_duration(row[5]),
                   .delay = parse_duration(row[6]).value_or(Duration{0}),
                   .differs = row[9] == "1"},
      .series = protocol::series_of_version(row[7]),
      .addresses = valid_addresses(split(row[8], ','))};
  const bool is_valid = parse_integer_into(row[0], report.leadership.epoch) &&
                        parse_integer_into(row[1], report.leadership.primary) &&
                        parse_integer_into(row[2], report.closed_for);
  if (!is_valid) return std::nullopt;
  if (const Utc written = parse_time(row[10]); written != Utc{})
    report.age = std::clamp<Duration>(now - written, Duration{0}, protocol::kMaxDuration);
  return report;
}

std::string or_fail(const std::string& statement) {
  return fmt::format(
      "BEGIN NOT ATOMIC {}; IF ROW_COUNT() < 1 THEN SIGNAL SQLSTATE '40001'"
      " SET MESSAGE_TEXT = 'the row has changed'; END IF; END",
      statement);
}

std::string if_table_exists(const std::string& statement) {
  return "BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR 1146, 1176 BEGIN END; " + statement +
         "; END";
}

/// Tests wsrep_on, because a row that is not replicated makes the member inconsistent.
std::string write_record(const Record& record) {
  const std::string heartbeat = record.phase == Phase::Superseded
                                    ? std::to_string(record.heartbeat.time_since_epoch().count())
                                    : std::string(kNowInMilliseconds);
  const std::vector<std::string> values{
      std::to_string(record.version + 1),
      std::to_string(record.leadership.epoch),
      std::to_string(record.leadership.primary),
      quote_string(protocol::to_string(record.phase)),
      std::to_string(record.request),
      std::to_string(record.highest_number),
      quote_string(record.history),
      quote_string(record.former_history),
      quote_string(record.inherited.text()),
      std::to_string(record.inherited_at.time_since_epoch().count()),
      heartbeat};
  if (record.version == 0) {
    return or_fail("INSERT " + into_base_table(kRecordTable.name, "1, " + join(values, ", ")) +
                   " AND @@wsrep_on");
  }
  std::vector<std::string> assignments = split(kRecordColumns, ',');
  for (std::size_t i = 0; i < assignments.size(); ++i) assignments[i] += " = " + values[i];
  return or_fail(fmt::format("UPDATE {} SET {} WHERE version = {} AND @@wsrep_on",
                             base_table(kRecordTable.name), join(assignments, ","),
                             record.version));
}

/// A site that may log in to this one, or that this one may have to log in to.
struct Login {
  SiteNumber site = 0;
  const Secret* password = nullptr;  // Null if it needs only the table.
};

/// The primary also creates what it needs itself once the partner has taken over.
std::vector<Login> logins_of(const protocol::SiteSpec& spec) {
  const protocol::PairedSite* partner = spec.partner();
  std::vector<Login> logins{{spec.number, partner != nullptr ? &partner->password : nullptr}};
  for (const protocol::PairedSite& site : spec.paired)
    logins.push_back({site.number, &site.password});
  return logins;
}

OwnTable report_table(const std::string& name) {
  return {.name = name, .columns = kReportDefinition, .key = "id", .valid_row = "id = 1"};
}

struct SiteAccount {
  std::string user;
  int max_connections = 0;
  Grants grants;  // The first is on *.*, and each other one on a table of the schema skep.
};

/// A site must be able to report to a closed one, hence READ_ONLY ADMIN. The reader turns off
/// sql_log_bin, hence BINLOG ADMIN.
std::vector<SiteAccount> accounts_of(SiteNumber site) {
  const Grants following{"REPLICATION SLAVE, READ_ONLY ADMIN ON *.*", "SELECT ON skep.site",
                         "SELECT, UPDATE ON skep." + protocol::site_report_table(site)};
  return {{protocol::site_user(site), kMaxSiteConnections, following},
          {protocol::site_reader(site), kMaxComparisonConnections, {"SELECT, BINLOG ADMIN ON *.*"}},
          {protocol::site_lister(site), kMaxComparisonConnections, {kDescribeTables}}};
}

std::string has_account(const SiteAccount& account, const Secret& password) {
  return fmt::format(
      "EXISTS (SELECT 1 FROM mysql.global_priv WHERE User = '{0}' AND Host = '%'"
      " AND JSON_VALUE(Priv, '$.authentication_string') = PASSWORD({1})"
      " AND JSON_VALUE(Priv, '$.account_locked') IS NOT TRUE AND JSON_VALUE(Priv, '$.access') > 0)"
      " AND (SELECT COUNT(*) FROM mysql.tables_priv WHERE User = '{0}' AND Db = 'skep') >= {2}",
      account.user, quote_string(password.reveal()), account.grants.size() - 1);
}

/// Other replicas read these statements in the binlog, so they have only the password's hash.
std::string create_account(const SiteAccount& account, const Secret& password) {
  std::string statements = fmt::format(
      "EXECUTE IMMEDIATE CONCAT('CREATE OR REPLACE USER {} IDENTIFIED BY PASSWORD ',"
      " QUOTE(PASSWORD({})), ' REQUIRE SSL WITH MAX_USER_CONNECTIONS {} PASSWORD EXPIRE NEVER')",
      account.user, quote_string(password.reveal()), account.max_connections);
  for (const std::string& grant : account.grants)
    statements += fmt::format("; GRANT {} TO {}", grant, account.user);
  return statements;
}

std::string has_any_account(SiteNumber site) {
  std::vector<std::string> users;
  for (const SiteAccount& account : accounts_of(site)) users.push_back(quote_string(account.user));
  return "EXISTS (SELECT 1 FROM mysql.global_priv WHERE User IN (" + join(users, ", ") + "))";
}

std::string drop_accounts(SiteNumber site) {
  std::vector<std::string> statements;
  for (const SiteAccount& account : accounts_of(site))
    statements.push_back("DROP USER IF EXISTS " + account.user);
  return join(statements, "; ");
}

std::string demand_repair_if(const std::string& condition) {
  return "IF " + condition +
         " THEN SIGNAL SQLSTATE '42S02' SET MYSQL_ERRNO = 1146,"
         " MESSAGE_TEXT = 'the accounts of the paired sites need repair'; END IF";
}

/// Keeps the passwords out of the server's logs.
constexpr const char* kUnloggedSession = "SET sql_log_off = 1, long_query_time = 86400";

}  // namespace

std::string uuid_of(const std::string& history) {
  return history.substr(0, history.find(' '));
}

std::vector<std::string> sample_queries() {
  return {fmt::format(kSelectVariables, fmt::arg("role", routing::role_expression()),
                      fmt::arg("now", kNowInMilliseconds)),
          fmt::format("SELECT {} FROM {} WHERE {}", kRecordColumns, base_table(kRecordTable.name),
                      kRecordTable.valid_row)};
}

Result<MemberSample> parse_sample(const Result<Rows>& variables, const Result<Rows>& record) {
  if (!variables) return variables.error();
  if (variables->rows.size() != 1 || variables->rows[0].size() != 9)
    return Error{Code::Unavailable, "the member is not part of the Primary Component"};
  const SqlRow& row = variables->rows[0];
  MemberSample sample{
      .gate = {parse_site_mark(row[0]), row[1] != "0", row[2] != "0"},
      .is_writer = routing::parse_role(row[3]) == routing::MemberRole::Writer,
      .history = row[4],
      .series = protocol::series_of_version(row[5]),
      .addresses = valid_addresses(garbd::parse_incoming_addresses(row[7]).addresses),
      .time = parse_time(row[8]),
      .record = record ? parse_record(*record) : std::nullopt,
      .record_is_known = record.has_value() || record.error().reason == Reason::SqlTableMissing};
  ASSIGN_OR_RETURN(sample.logged, GtidPosition::parse(row[6]));
  return sample;
}

std::vector<Effect> observation_queries(const std::vector<SiteNumber>& sites) {
  std::vector<Effect> effects;
  for (std::string& query : sample_queries())
    effects.emplace_back(site_session({std::move(query)}));
  for (const SiteNumber site : sites) {
    effects.emplace_back(
        site_session({fmt::format("SELECT {} FROM {} WHERE id = 1", kReportColumns,
                                  base_table(protocol::site_report_table(site)))}));
  }
  return effects;
}

Result<Observation> read_observation(const std::vector<SiteNumber>& sites,
                                     std::span<const EffectResult> results) {
  Observation seen;
  ASSIGN_OR_RETURN(seen.member, parse_sample(as<Rows>(results[0]), as<Rows>(results[1])));
  for (std::size_t i = 0; i < sites.size(); ++i) {
    const auto rows = as<Rows>(results[2 + i]);
    if (auto report = rows ? parse_report(*rows, seen.member.time) : std::nullopt)
      seen.reports[sites[i]] = *std::move(report);
  }
  return seen;
}

RunSql store_record(const Record& record) {
  return site_session({write_record(record)});
}

// If a statement fails, the connection ends, which rolls the transaction back.
RunSql store_promotion(const Record& record, std::optional<std::uint64_t> follower_version) {
  const std::string uuid = quote_string(uuid_of(record.history));
  RunSql sql = site_session({"START TRANSACTION", write_record(record)});
  const std::string remove = fmt::format("DELETE skep.import_follower FROM {} WHERE cluster = {}",
                                         base_table("import_follower"), uuid);
  sql.statements.push_back(
      follower_version ? or_fail(fmt::format("{} AND version = {}", remove, *follower_version))
                       : if_table_exists(remove));
  sql.statements.push_back(if_table_exists(
      fmt::format("UPDATE {} SET cluster = {} WHERE cluster = {}", base_table("event_status"), uuid,
                  quote_string(uuid_of(record.former_history)))));
  // The former primary need not keep binlogs for this site any more.
  sql.statements.push_back(if_table_exists(
      fmt::format("UPDATE {} SET position = ''",
                  base_table(protocol::site_report_table(record.leadership.primary)))));
  sql.statements.emplace_back("COMMIT");
  return sql;
}

RunSql create_follower_row(const std::string& state_uuid, const GtidPosition& position,
                           bool is_exact) {
  const std::string uuid = quote_string(state_uuid);
  return site_session(
      {"SET wsrep_on = ON, max_statement_time = 0, lock_wait_timeout = 86400",
       "CREATE TABLE IF NOT EXISTS " + std::string(protocol::kFollowerTableDefinition),
       fmt::format("DELETE skep.import_follower FROM {} WHERE cluster <> {}",
                   base_table("import_follower"), uuid),
       fmt::format(
           "INSERT IGNORE INTO skep.import_follower (cluster, position, earlier_gtids, exact)"
           " VALUES ({}, {}, '', {})",
           uuid, quote_string(position.text()), is_exact ? "TRUE" : "FALSE")});
}

RunSql resume_following(std::uint64_t id) {
  return site_session({fmt::format(
      "UPDATE {0} SET id = {1}, version = version + 1, error = '' WHERE id <> {1} AND @@wsrep_on",
      base_table("import_follower"), id)});
}

std::string update_report(SiteNumber site, const Report& report) {
  const protocol::ReplicaProgress& progress = report.progress;
  return fmt::format(
      "UPDATE {} SET epoch = {}, primary_site = {}, closed_for = {}, state = {}, position = {},"
      " lag_ms = {}, delay_ms = {}, series = {}, addresses = {}, differs = {}, written = {}"
      " WHERE @@wsrep_on",
      base_table(protocol::site_report_table(site)), report.leadership.epoch,
      report.leadership.primary, report.closed_for,
      quote_string(protocol::to_string(progress.state)), quote_string(progress.position),
      progress.lag.value_or(Duration{-1}).count(), progress.delay.count(),
      quote_string(report.series), quote_string(join(valid_addresses(report.addresses), ",")),
      progress.differs ? "TRUE" : "FALSE", kNowInMilliseconds);
}

RunSql store_addresses(SiteNumber site, const std::vector<std::string>& addresses) {
  return site_session({fmt::format("UPDATE {} SET addresses = {} WHERE @@wsrep_on",
                                   base_table(protocol::site_report_table(site)),
                                   quote_string(join(valid_addresses(addresses), ",")))});
}

RunSql check_pairings(const protocol::SiteSpec& spec) {
  RunSql sql = site_session({kUnloggedSession, check_table(kRecordTable)});
  for (const Login& login : logins_of(spec)) {
    const std::string table = protocol::site_report_table(login.site);
    sql.statements.push_back(check_table(report_table(table)));
    sql.statements.push_back(
        demand_repair_if("NOT EXISTS (SELECT 1 FROM " + base_table(table) + ")"));
    if (login.password == nullptr) continue;
    for (const SiteAccount& account : accounts_of(login.site))
      sql.statements.push_back(
          demand_repair_if("NOT (" + has_account(account, *login.password) + ")"));
  }
  for (const SiteNumber site : spec.unpaired)
    sql.statements.push_back(demand_repair_if(has_any_account(site)));
  return sql;
}

RunSql repair_pairings(const protocol::SiteSpec& spec) {
  RunSql sql = site_session({kUnloggedSession});
  const auto statements = std::back_inserter(sql.statements);
  std::ranges::move(repair_table(kRecordTable), statements);
  for (const Login& login : logins_of(spec)) {
    const std::string table = protocol::site_report_table(login.site);
    std::ranges::move(repair_table(report_table(table)), statements);
    // The members keep their binlogs from here on, for a replica that is still being seeded.
    const std::string position = login.site == spec.number ? "''" : "@@gtid_binlog_pos";
    sql.statements.push_back(
        "INSERT IGNORE " +
        into_base_table(table, "1, 0, 0, 0, '', " + position + ", -1, 0, '', '', FALSE, 0"));
    if (login.password == nullptr) continue;
    for (const SiteAccount& account : accounts_of(login.site)) {
      sql.statements.push_back(fmt::format("IF NOT ({}) THEN {}; END IF",
                                           has_account(account, *login.password),
                                           create_account(account, *login.password)));
    }
  }
  for (const SiteNumber site : spec.unpaired) {
    sql.statements.push_back(fmt::format("IF {} THEN {}; DROP TABLE IF EXISTS skep.{}; END IF",
                                         has_any_account(site), drop_accounts(site),
                                         protocol::site_report_table(site)));
  }
  return sql;
}

RunSql disconnect_sites(const std::vector<SiteNumber>& sites) {
  RunSql sql = site_session({});
  for (const SiteNumber site : sites) {
    sql.statements.push_back(demand_repair_if(has_any_account(site)));
    for (const SiteAccount& account : accounts_of(site))
      sql.statements.push_back("KILL USER " + account.user);
  }
  return sql;
}

// The others are replicated: they describe the applications' accounts, scripts and events, or are
// the tables above.
std::vector<std::string> unreplicated_tables() {
  return {"skep.backup\\_%",
          "skep.catalog",
          "skep.gtid\\_alignment",
          "skep.handover",
          "skep.import\\_follower",
          "skep.live\\_import",
          "skep.monitor\\_account",
          "skep.reachability",
          "skep.sentinel",
          "skep.task\\_fence",
          "skep.writer",
          "skep\\_verify.%"};
}

}  // namespace skep::agent::site
