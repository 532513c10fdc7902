#include "agent/tasks/checksums/source.h"

#include <utility>

#include "agent/tasks/checksums/barrier.h"
#include "agent/tasks/session_task.h"
#include "common/reasons/operations.h"
#include "common/sql.h"
#include "common/strings.h"
#include "protocol/mariadb/replica_hold.h"

namespace skep::agent::tasks::source {
namespace {

/// Ends the snapshot of a replica that has lost its link. It is longer than any rest, and than the
/// time within which a page begins its last table.
constexpr const char* kIdleTimeout = "SET wait_timeout = 60;";

RunInSession in_source_session(const protocol::NodeSpec& spec, const Connection& connection,
                               const std::string& user, std::string sql) {
  const protocol::PairedSite* site = spec.site ? spec.site->source() : nullptr;
  // The sites share the client CA.
  return {.session = user,
          .sql = std::move(sql),
          .timeout = kWholeTableTimeout,
          .remote = RunRemoteSql{.address = connection.host,
                                 .port = connection.port,
                                 .source_address = spec.self().private_address,
                                 .user = user,
                                 .password = site != nullptr ? site->password : Secret{},
                                 .authorities = spec.endpoint.monitor.authorities,
                                 .timeout = kAnswerTimeout}};
}

}  // namespace

Connection parse_connection(const Rows& rows) {
  namespace column = protocol::replica_hold::column;
  for (const SqlRow& row : rows.rows) {
    if (row.size() <= column::kUntil || row[0] != protocol::replica_hold::kConnection) continue;
    return {.host = row[column::kSourceHost],
            .port = parse_integer<std::uint16_t>(row[column::kSourcePort]).value_or(0),
            .follows = row[column::kIoRunning] == "Yes" && row[column::kSqlRunning] == "Yes" &&
                       row[column::kUntil] == "None",
            .applied = {row[column::kAppliedFile],
                        parse_integer<std::uint64_t>(row[column::kAppliedOffset]).value_or(0)}};
  }
  return {};
}

RunInSession as_reader(const protocol::NodeSpec& spec, const Connection& connection,
                       std::string sql) {
  return in_source_session(spec, connection, protocol::site_reader(spec.site_number()),
                           std::move(sql));
}

RunInSession as_lister(const protocol::NodeSpec& spec, const Connection& connection,
                       std::string sql) {
  sql.insert(0, std::string(barrier::kSessionSettings) + kIdleTimeout);
  return in_source_session(spec, connection, protocol::site_lister(spec.site_number()),
                           std::move(sql));
}

std::string reader_settings() {
  return std::string(barrier::kSessionSettings) + kIdleTimeout + "SET sql_log_bin = 0";
}

Result<protocol::FilePosition> parse_snapshot(const Rows& rows) {
  protocol::FilePosition position;
  for (const SqlRow& row : rows.rows) {
    if (row.size() != 2) continue;
    if (row[0] == "Binlog_snapshot_file") position.file = row[1];
    if (row[0] == "Binlog_snapshot_position") parse_integer_into(row[1], position.offset);
  }
  if (position.file.empty() || position.offset == 0)
    return Error{Code::Corrupt, "the source returned no binlog position for its snapshot"};
  return position;
}

Error failure(Error cause) {
  cause.reason = Reason::SourceNotCompared;
  return cause;
}

}  // namespace skep::agent::tasks::source
