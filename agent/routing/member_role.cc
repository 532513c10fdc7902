// Why init_connect, and not read_only? It exempts administrators in the same way, but changing it
// takes no lock and does not desync the member. It also leaves read_only to the operator, for whom
// it means "never make this member the writer". The price is that a session can undo it, so it
// guards against mistakes and is no security boundary.

#include "agent/routing/member_role.h"

#include <fmt/format.h>

#include <utility>

#include "agent/clients/connections.h"
#include "agent/clients/database.h"
#include "agent/clients/haproxy.h"
#include "agent/clients/own_table.h"
#include "agent/routing/tables.h"
#include "common/sql.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::routing {
namespace {

// A client's session can select @skep_role. The Unix socket is for Skep's own job accounts.
constexpr const char* kWriterStatement = "SET @skep_role = 'writer';";
constexpr const char* kReaderStatement =
    "SET @skep_role = 'reader', tx_read_only = @@tx_read_only OR USER() NOT LIKE '%@localhost';";

/// Returns a statement that puts `statement` in front of the operator's own init_connect.
std::string assign_role(const protocol::NodeSpec& spec, const std::string& statement,
                        const std::string& proxies, std::uint32_t sync_wait) {
  std::string sql = fmt::format(
      "SET GLOBAL init_connect = CONCAT({}, REPLACE(REPLACE(@@global.init_connect, {}, ''), {}, "
      "'')), GLOBAL proxy_protocol_networks = {}",
      quote_string(statement), quote_string(kWriterStatement), quote_string(kReaderStatement),
      quote_string(proxies));
  if (sets_sync_wait(spec)) sql += fmt::format(", GLOBAL wsrep_sync_wait = {}", sync_wait);
  return sql;
}

RunSql role_session(std::vector<std::string> statements) {
  statements.insert(statements.begin(), {kOwnTableSession, "SET @previous = " + role_expression()});
  return {.socket = std::string(database::kSocket), .statements = std::move(statements)};
}

}  // namespace

std::string role_expression() {
  return fmt::format(
      "CASE 1 WHEN LOCATE({}, @@global.init_connect) THEN 'writer'"
      " WHEN LOCATE({}, @@global.init_connect) THEN 'reader' ELSE '' END",
      quote_string(kWriterStatement), quote_string(kReaderStatement));
}

MemberRole parse_role(std::string_view text) {
  if (text == "writer") return MemberRole::Writer;
  return text == "reader" ? MemberRole::Reader : MemberRole::None;
}

bool sets_sync_wait(const protocol::NodeSpec& spec) {
  return !protocol::option_value(spec.galera.settings, "wsrep_sync_wait");
}

// Only TCP connections have a port. A client that is still logging in gets the member's next role.
std::string is_application_session(std::uint64_t floor) {
  return fmt::format(
      "ID > {} AND HOST LIKE '%:%' AND COMMAND <> 'Killed'"
      " AND USER NOT RLIKE '{}' AND USER <> 'unauthenticated user'",
      floor, database::kOwnUsersPattern);
}

RunSql take_writer_role(const protocol::NodeSpec& spec, std::uint64_t version) {
  const std::string assignment =
      assign_role(spec, kWriterStatement, haproxy::source_addresses(spec), kWriterSyncWait);
  return role_session({"SET wsrep_sync_wait = 1",
                       fmt::format("SELECT version INTO @version FROM {} WHERE cluster = {}",
                                   base_table("writer"), quote_string(spec.galera.state_uuid)),
                       "SET wsrep_sync_wait = 0",
                       "SELECT MAX(ID) INTO @highest_id FROM information_schema.PROCESSLIST",
                       fmt::format("IF @version = {} THEN {}; END IF", version, assignment),
                       "SELECT @previous, @highest_id"});
}

RunSql take_reader_role(const protocol::NodeSpec& spec, std::uint64_t floor,
                        const std::string& proxies) {
  // A server that has just started accepts all proxies, including one that is refused from now on.
  const bool refuses_a_proxy = proxies != haproxy::source_addresses(spec);
  const std::string was_in_use = refuses_a_proxy ? "@previous <> 'reader'" : "@previous = 'writer'";
  RunSql closing = close_connections(was_in_use + " AND " + is_application_session(floor));
  closing.statements.insert(closing.statements.begin(),
                            assign_role(spec, kReaderStatement, proxies, 0));
  return role_session(std::move(closing.statements));
}

RunSql clear_role(const protocol::NodeSpec& spec) {
  return role_session({assign_role(spec, "", haproxy::source_addresses(spec), 0)});
}

}  // namespace skep::agent::routing
