#include "coordinator/import/live/follow.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <thread>
#include <utility>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/random.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/import/live/lost_position.h"
#include "coordinator/import/live/sequences.h"
#include "coordinator/import/live/server_facts.h"
#include "coordinator/remote/commands.h"
#include "protocol/encoding/codec.h"
#include "protocol/mariadb/follower_table.h"
#include "protocol/mariadb/open_accounts.h"

namespace skep::coordinator::live_import {
namespace {

using protocol::ImportState;

/// Leaves most of a message to the rest of the node's spec.
constexpr Bytes kMaxImportSpecSize = kib(256);
/// Without a service, each request for the view runs a coordinator, so they become rarer.
constexpr Duration kMinCatchUpInterval{250};
constexpr Duration kMaxCatchUpInterval{10'000};
/// Allows for a takeover, and for a replica that reconnects.
constexpr Duration kMaxTimeWithoutFollower{45'000};

constexpr const char* kStopReplica = "STOP SLAVE 'skep_import';\n";
/// Also deletes the relay logs and the file with the password.
constexpr const char* kRemoveReplica = "RESET SLAVE 'skep_import' ALL;\n";

constexpr const char* kDropFollowerTable =
    "SET foreign_key_checks = 0; DROP VIEW IF EXISTS skep.import_follower;"
    " DROP TABLE IF EXISTS skep.import_follower;\n";

constexpr std::string_view kCreateFollowerTable = R"(
CREATE TABLE {};
SET @uuid = {};
INSERT INTO skep.import_follower (cluster, position, earlier_gtids) VALUES (@uuid, {}, {}))";

std::string name_pattern(const std::string& name) {
  std::string pattern;
  for (const char c : name) {
    if (c == '_' || c == '%' || c == '\\') pattern += '\\';
    pattern += c == ',' ? '_' : c;  // A comma cannot be escaped.
  }
  return pattern;
}

std::uint64_t new_import_id() {
  return SystemRandom().next() / 2 + 1;
}

/// Only the follower's table is exact, but a follower that was replaced leaves nothing better.
Result<GtidPosition> stop_replica_of_skep_1_0(const Members& members) {
  const Member* follower = &members.front();
  for (const Member& member : members) {
    const auto connections = read_connections(member);
    if (!connections) return not_serving(member, connections.error());
    if (!connections->to_source) continue;
    RETURN_IF_ERROR(member.execute(kStopReplica, kLongTimeout));
    follower = &member;
  }
  ASSIGN_OR_RETURN(const auto rows,
                   follower->query("SELECT CONCAT_WS('-', domain_id, server_id, seq_no)"
                                   " FROM mysql.gtid_slave_pos WHERE server_id <> @@server_id"));
  std::string gtids;
  for (const SqlRow& row : rows) gtids += row.front() + ",";
  return GtidPosition::parse(gtids);
}

Result<void> remove_connection(const Member& member) {
  const auto has_connection = [&] {
    return read_connections(member).value_or(Connections{}).to_source;
  };
  if (!has_connection()) return {};
  auto removed = member.execute(std::string(kStopReplica) + kRemoveReplica, kLongTimeout);
  return removed || has_connection() ? removed : Result<void>{};
}

Error follower_row_is_lost(const std::string& evidence) {
  return refusal(Reason::ImportStopped, "the import cannot continue, because its position is lost",
                 {"Somebody has changed skep.import_follower.", {evidence}, {"skep import abort"}});
}

}  // namespace

Result<Connections> read_connections(const Member& member) {
  ASSIGN_OR_RETURN(const auto rows, member.query("SHOW ALL SLAVES STATUS"));
  Connections found;
  for (const SqlRow& row : rows)
    (row.front() == "skep_import" ? found.to_source : found.to_others) = true;
  return found;
}

Error not_serving(const Member& member, const Error& cause) {
  const std::string node = configured_name(member.name).value;
  return refusal(Reason::ImportNeedsAllMembers, node + " is not serving",
                 {"Every member takes part in the copy and in the cutover.",
                  {cause.message},
                  {"Repair or replace it, and repeat the command.", "skep why " + node}});
}

Result<protocol::ImportSpec> make_import_spec(const Record& record, bool encrypted,
                                              const std::vector<protocol::TableName>& sequences) {
  const Source& source = record.source;
  protocol::ImportSpec spec{
      .host = source.host,
      .port = source.port,
      .user = source.user,
      .password = source.password,
      .tls = encrypted,
      .authorities = source.ca,
      // These must not cover the grant tables or mysql.proc: see README.md.
      .ignored_tables = {"skep.%", "skep\\_verify.%", "sys.%", "mysql.time\\_zone%",
                         "mysql.help\\_%", "mysql.rds\\_%"}};
  for (const std::string& database : record.unrelated)
    spec.ignored_tables.push_back(name_pattern(database) + ".%");
  for (const auto& sequence : sequences)
    spec.ignored_tables.push_back(name_pattern(to_string(sequence)));

  const std::string bytes = protocol::encode(protocol::NodeSpec{.live_import = spec});
  if (bytes.size() <= kMaxImportSpecSize.count && protocol::decode_node_spec(bytes)) return spec;
  return Error{
      Code::Invalid,
      "the import's settings are too large for the agents",
      Reason::ImportSourceIncompatible,
      {.cause = "--ca-file may have 64 KiB. The source's sequences and the cluster's other "
                "databases may number 4,000 together."}};
}

Result<void> prepare_following(const Members& members, const SourcePosition& position,
                               Record& record) {
  // No trace of an earlier import may pass for progress of this one.
  std::set<std::string> earlier;
  for (const Member& member : members) {
    const auto rows =
        member.query("SET GLOBAL gtid_slave_pos = " + quote_string(position.gtids.text()) +
                     "; SELECT @@gtid_binlog_state");
    if (!rows) return not_serving(member, rows.error());
    for (const SqlRow& row : *rows) {
      for (const std::string& gtid : split(row.front(), ',')) earlier.insert(gtid);
    }
  }
  RETURN_IF_ERROR(members.front().execute(
      kDropFollowerTable + protocol::note_open_accounts_sql() +
      fmt::format(kCreateFollowerTable, protocol::kFollowerTableDefinition, kStateUuid,
                  quote_string(position.text()), quote_string(join(earlier, ",")))));
  record.copied = record.followed_by_agents = true;
  return write_record(members.front(), record);
}

Result<void> start_following(const Members& members, Record& record, const Agents& agents,
                             const OnProgress& on_progress) {
  const Member& writer = members.front();
  ASSIGN_OR_RETURN(const auto session, writer.connect_to(record.source));
  ASSIGN_OR_RETURN(const auto facts, read_settings(*session));
  ASSIGN_OR_RETURN(const auto sequences, list_sequences(*session));
  ASSIGN_OR_RETURN(auto spec, make_import_spec(record, facts.is_encrypted(), sequences));
  if (!record.followed_by_agents) {
    ASSIGN_OR_RETURN(const auto position, stop_replica_of_skep_1_0(members));
    RETURN_IF_ERROR(prepare_following(members, {position}, record));
  }
  ASSIGN_OR_RETURN(const auto view, agents.observe());
  const auto state = view ? view->status.state : ImportState::Waiting;
  if (facts.is_mysql() && state == ImportState::PositionUnknown)
    RETURN_IF_ERROR(recover_file_position(members, *session, spec, on_progress));
  // The operator may have skipped a transaction, or changed rows to let it pass.
  if (state == ImportState::CannotApply || state == ImportState::PositionUnknown)
    record.comparison.reset();
  RETURN_IF_ERROR(write_record(writer, record));

  // The specs go first. If the coordinator is busy, the members then keep following as they did.
  spec.id = new_import_id();
  RETURN_IF_ERROR(agents.publish(spec, record.source.url()));
  // The index hint refuses a view before it is opened. A checkpoint may conflict with this write.
  const auto updated = writer.query(
      fmt::format("SET wsrep_retry_autocommit = 10; UPDATE skep.import_follower USE INDEX (PRIMARY)"
                  " SET id = {}, version = version + 1, error = ''; SELECT ROW_COUNT()",
                  spec.id));
  if (updated && *updated != std::vector<SqlRow>{{"1"}})
    return follower_row_is_lost("the table does not have exactly one row");
  if (!updated && mentions_any(updated.error().message, {"ERROR 1054", "ERROR 1146", "ERROR 1176"}))
    return follower_row_is_lost(updated.error().message);
  RETURN_IF_ERROR(updated);
  return {};
}

Result<void> stop_following(const Members& members, const Agents& agents) {
  RETURN_IF_ERROR(agents.publish({.id = new_import_id()}, ""));
  RETURN_IF_ERROR(members.front().execute(kDropFollowerTable));
  // The agents do this too, but those of Skep 1.0 do not, and the command must not end before them.
  for (const auto& removed : in_parallel(members, remove_connection)) RETURN_IF_ERROR(removed);
  return members.front().execute(as_one_statement(protocol::lock_open_accounts_sql()) +
                                 as_one_statement(protocol::drop_placeholders_sql()) +
                                 protocol::kDropKnownOpenAccounts);
}

Result<void> detach_source(const Members& members, const Agents& agents) {
  RETURN_IF_ERROR(stop_following(members, agents));
  return remove_record(members.front());
}

Result<ImportView> catch_up(const Agents& agents, const SourcePosition& target,
                            const OnProgress& on_progress) {
  const Tick started = SystemClock().now().tick;
  Tick followed_at = started;
  // There is no limit while a member follows, because the operator watches the progress.
  while (true) {
    const Duration elapsed = SystemClock().now().tick - started;
    std::this_thread::sleep_for(std::clamp(elapsed / 10, kMinCatchUpInterval, kMaxCatchUpInterval));
    const auto view = agents.observe();
    if (view && !*view) return refusal(Reason::ImportStopped, "the import was ended meanwhile");
    const Tick now = SystemClock().now().tick;
    if (const auto problem = view ? (*view)->problem : view.error()) {
      const bool failed = view && (*view)->status.state == ImportState::CannotApply;
      if (failed || now - followed_at > kMaxTimeWithoutFollower) return *problem;
      RETURN_IF_ERROR(on_progress("Waiting for a member to follow the source"));
      continue;
    }
    followed_at = now;
    const protocol::ImportStatus& status = (*view)->status;
    ASSIGN_OR_RETURN(const auto applied, SourcePosition::parse(status.position));
    const std::string left = applied.remainder_to(target);
    if (left.empty()) return **view;
    RETURN_IF_ERROR(on_progress(fmt::format(
        "Catching up: lag {} s, {} to go", status.lag.value_or(Duration{0}).count() / 1000, left)));
  }
}

}  // namespace skep::coordinator::live_import
