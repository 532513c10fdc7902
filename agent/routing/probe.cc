#include "agent/routing/probe.h"

#include <cstddef>

#include "agent/clients/garbd.h"
#include "agent/clients/site_mark.h"
#include "common/strings.h"

namespace skep::agent::routing {
namespace {

// The positions of the probe's statements.
constexpr std::size_t kStatusQuery = 1;
constexpr std::size_t kVariablesQuery = 2;
constexpr std::size_t kTablesQuery = 3;
constexpr std::size_t kCatalogsQuery = 4;
constexpr std::size_t kHandoversQuery = 5;

void read_status(std::string_view name, const std::string& value, Sample& sample) {
  if (name == "wsrep_cluster_status") sample.primary = value == "Primary";
  if (name == "wsrep_ready") sample.ready = value == "ON";
  if (name == "wsrep_local_state_comment") sample.state = value;
  if (name == "wsrep_cluster_state_uuid") sample.state_uuid = value;
  if (name == "wsrep_cluster_conf_id") parse_integer_into(value, sample.view);
  if (name == "wsrep_last_committed") parse_integer_into(value, sample.last_committed);
  // An empty cache shows as 2^64 - 1, which does not fit.
  if (name == "wsrep_local_cached_downto")
    sample.oldest_cached = parse_integer<std::int64_t>(value).value_or(-1);
  if (name == "wsrep_local_recv_queue") parse_integer_into(value, sample.receive_queue);
  if (name != "wsrep_incoming_addresses") return;
  for (const std::string& address : garbd::parse_incoming_addresses(value).addresses)
    sample.view_hosts.push_back(address.substr(0, address.rfind(':')));
}

}  // namespace

RunRemoteSql probe_member(const protocol::NodeSpec& spec, const protocol::Peer& member,
                          bool is_steady) {
  RunRemoteSql sql = monitor_session(spec, member);
  if (is_steady) sql.connection_lifetime = kLoginInterval;
  // No statement writes or waits for other members. Otherwise, whatever blocks commits, such as a
  // long ALTER TABLE, would make all members look dead at once.
  //
  // A member that rejects queries still answers the first two.
  sql.statements.emplace_back("SHOW GLOBAL STATUS LIKE 'wsrep_%'");
  sql.statements.emplace_back(
      "SELECT @@global.read_only OR @@global.tx_read_only, @@global.wsrep_on,"
      " @@global.wsrep_reject_queries, @@global.proxy_protocol_networks, USER(),"
      " @@global.event_scheduler, @@global.wsrep_sync_wait, " +
      role_expression() + ", " + std::string(kIsGateShut) + ", UNIX_TIMESTAMP()");
  sql.statements.push_back(select_tables(spec));
  sql.statements.push_back(select_catalogs(spec));
  sql.statements.push_back(select_handovers(spec));
  return sql;
}

Result<Sample> read_sample(const EffectResult& result) {
  if (!result) return result.error();
  const auto* remote = std::get_if<RemoteRows>(&*result);
  const auto failure = [remote] {
    if (remote != nullptr && remote->failure) return *remote->failure;
    return Error{Code::Corrupt, "unexpected response"};
  };
  if (remote == nullptr || remote->completed.size() <= kVariablesQuery) return failure();
  const auto& variables = remote->completed[kVariablesQuery].rows;
  if (variables.size() != 1 || variables[0].size() < 8) return failure();

  Sample sample;
  for (const auto& row : remote->completed[kStatusQuery].rows) {
    if (row.size() == 2) read_status(row[0], row[1], sample);
  }
  // The members of a closed site are all read-only, and must still serve reads and have a writer.
  const bool is_gate_shut = variables[0].size() > 8 && variables[0][8] == "1";
  sample.read_only = variables[0][0] != "0" && !is_gate_shut;
  sample.wsrep_on = variables[0][1] != "0";
  sample.rejects_queries = variables[0][2] != "NONE";
  sample.runs_events = variables[0][5] == "ON";
  parse_integer_into(variables[0][6], sample.sync_wait);
  sample.role = parse_role(variables[0][7]);
  sample.proxies = variables[0][3];
  if (std::uint32_t seconds = 0;
      variables[0].size() > 9 && parse_integer_into(variables[0][9], seconds))
    sample.clock = Utc(std::chrono::seconds(seconds));
  // The probe comes from the proxy's address, and USER() shows that address as the member sees it.
  const std::string& user = variables[0][4];
  for (const std::string& network : split(sample.proxies, ',')) {
    if (network == "*" || user.ends_with("@" + trim(network))) sample.accepts_our_proxy = true;
  }
  sample.tables =
      remote->completed.size() > kTablesQuery
          ? Result<Tables>(parse_tables(remote->completed[kTablesQuery], sample.last_committed))
          : Result<Tables>(failure());
  if (remote->completed.size() > kCatalogsQuery)
    sample.tables->catalogs = parse_catalogs(remote->completed[kCatalogsQuery]);
  if (remote->completed.size() > kHandoversQuery)
    sample.tables->handovers = parse_handovers(remote->completed[kHandoversQuery]);
  return sample;
}

}  // namespace skep::agent::routing
