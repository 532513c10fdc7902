#include "coordinator/direct/live_import/replica.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/strings.h"

namespace skep::coordinator::live_import {
namespace {

// Columns of SHOW ALL SLAVES STATUS.
constexpr std::size_t kIoRunning = 12;
constexpr std::size_t kSqlRunning = 13;
constexpr std::size_t kSkipCounter = 22;
constexpr std::size_t kSecondsBehind = 34;
constexpr std::size_t kIoError = 37;
constexpr std::size_t kSqlError = 39;

/// MariaDB quotes the statement that failed.
std::string without_password(const std::string& error) {
  const std::string upper = to_upper(error);
  return error.substr(0, std::min(upper.find("IDENTIFIED"), upper.find("PASSWORD")));
}

std::string name_pattern(const std::string& name) {
  std::string pattern;
  for (const char c : name) {
    if (c == '_' || c == '%' || c == '\\') pattern += '\\';
    pattern += c == ',' ? '_' : c;  // A comma cannot be escaped.
  }
  return pattern;
}

/// This must not cover the grant tables or mysql.proc: see README.md.
std::string ignored_tables(const Record& record,
                           const std::vector<protocol::TableName>& sequences) {
  std::string list = R"(skep.%,skep\_verify.%,sys.%,mysql.time\_zone%,mysql.help\_%,mysql.rds\_%)";
  for (const std::string& database : record.unrelated) list += "," + name_pattern(database) + ".%";
  for (const auto& sequence : sequences) list += "," + name_pattern(to_string(sequence));
  return list;
}

}  // namespace

Result<Replica> parse_replica(const NodeId& node, const std::vector<SqlRow>& rows) {
  Replica replica{.node = node};
  std::string gtids;
  for (const SqlRow& row : rows) {
    if (row.size() <= kSqlError) {
      gtids += row[0] + ",";
    } else if (row[0] != "skep_import") {
      replica.has_other_source = true;
    } else {
      replica.configured = true;
      replica.running = row[kIoRunning] != "No" && row[kSqlRunning] != "No";
      replica.lag_seconds = parse_integer<std::int64_t>(row[kSecondsBehind]);
      parse_integer_into(row[kSkipCounter], replica.skip_counter);
      replica.receive_error = row[kIoError];
      replica.apply_error = without_password(row[kSqlError]);
    }
  }
  ASSIGN_OR_RETURN(replica.applied, GtidPosition::parse(gtids));
  return replica;
}

Secret start_replica_sql(const Record& record, const std::vector<protocol::TableName>& sequences,
                         bool encrypted, std::uint64_t skip_counter) {
  const Source& source = record.source;
  const bool verified = !source.ca.empty();
  return Secret(fmt::format(
      "SET sql_log_off = 1, long_query_time = 86400, default_master_connection = 'skep_import';\n"
      "CHANGE MASTER TO MASTER_HOST = {}, MASTER_PORT = {}, MASTER_USER = {}, MASTER_PASSWORD = {},"
      " MASTER_SSL = {:d}, MASTER_SSL_VERIFY_SERVER_CERT = {:d}, MASTER_SSL_CA = '{}',"
      " MASTER_CONNECT_RETRY = 5, MASTER_USE_GTID = slave_pos;\n"
      "SET GLOBAL slave_parallel_mode = 'none', GLOBAL replicate_wild_ignore_table = {};\n"
      // By default, CREATE TABLE would drop an existing table, and only on this member.
      "SET GLOBAL slave_ddl_exec_mode = 'STRICT', GLOBAL sql_slave_skip_counter = {};\n"
      "START SLAVE;\n",
      quote_string(source.host), source.port, quote_string(source.user),
      quote_string(source.password.reveal()), encrypted, verified, verified ? kSourceCaPath : "",
      quote_string(ignored_tables(record, sequences)), skip_counter));
}

Result<void> check_following(const Replica& replica, const Source& source) {
  if (replica.running && replica.receive_error.empty()) return {};
  const std::string node = configured_name(replica.node).value;
  const std::string resume = "skep import --from " + source.url();
  Explanation explanation{
      "The member that followed it was restarted, replaced or is unreachable.", {}, {resume}};
  if (!replica.apply_error.empty()) {
    explanation = {node + " could not apply a transaction of the source.",
                   {replica.apply_error},
                   {"Remove the cause. Or make an equivalent change, and skip the transaction:",
                    "skep sql " + node +
                        " -e \"SET default_master_connection = 'skep_import'; STOP SLAVE;"
                        " SET GLOBAL sql_slave_skip_counter = 1\"",
                    "Then resume:", resume}};
  } else if (!replica.receive_error.empty()) {
    explanation = {
        node + " cannot read the source's binary log.",
        {replica.receive_error},
        {"Make the source available, and resume:", resume,
         "If it has deleted logs that are still needed, start over:", "skep import abort"}};
  }
  return Error{Code::Unavailable, "the cluster is not following " + source.address(),
               Reason::ImportStopped, std::move(explanation)};
}

}  // namespace skep::coordinator::live_import
