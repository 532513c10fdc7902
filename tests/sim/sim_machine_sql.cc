// The part of SimMachine that runs its agent's SQL, on the local member and over the network.

#include "agent/effects/results.h"
#include "agent/tasks/accounts/session.h"
#include "common/strings.h"
#include "tests/fakes/fake_preconditions.h"
#include "tests/fakes/fake_server_tools.h"
#include "tests/sim/sim_machine.h"

namespace skep::sim {

using namespace agent;

namespace {

// The query with which the agent compares members (agent/health/sentinel.cc).
constexpr std::string_view kSentinelQuery = "SELECT COALESCE(MAX(beat), 0)";
// The query with which it times commits (agent/health/outcome_probes.cc).
constexpr std::string_view kCausalRead = "SELECT 'causal read'";

bool uses_replicated_tables(const Effect& effect) {
  using tasks::accounts::kReplicatedSession;
  if (const auto* tool = std::get_if<RunTool>(&effect))
    return contains(tool->argv, kReplicatedSession);
  const auto* sql = std::get_if<RunSql>(&effect);
  fakes::FakeRoutingTables discarded;
  return sql != nullptr && (contains(sql->statements, kReplicatedSession) ||
                            fakes::run_routing_setup(*sql, discarded));
}

/// Answers the queries of agent/catalog that a table on this member alone affects.
std::optional<Rows> describe_local_table(const std::string& query, const ClientVariables& member) {
  if (member.local_ddl == 0) return std::nullopt;
  if (query.starts_with("SELECT @seqno"))
    return Rows{{{"0", "0", std::to_string(member.local_ddl), "0", "11.8"}}};
  const bool lists_tables =
      query.starts_with("SELECT BINARY name") && contains(query, "information_schema.STATISTICS");
  if (lists_tables && member.local_ddl % 2 == 1) return Rows{{{"table app.local", "1", "1"}}};
  return std::nullopt;
}

}  // namespace

EffectResult SimMachine::run_sql(const RunSql& sql) {
  if (!cluster_.galera.is_listening(node_)) return Error{Code::NotFound, "2002 no socket"};
  if (cluster_.links.is_frozen(node_)) return Error{Code::TimedOut, "timed out"};
  if (host_.agent_is_locked_out) {
    return agent::sql_error(1698, "Access denied for user 'root'@'localhost'");
  }
  Rows rows;
  const std::string& last = sql.statements.back();
  if (auto answer = describe_local_table(last, cluster_.galera.variables(node_))) return *answer;
  if (auto answer = fakes::answer_precondition(sql)) return *answer;
  if (auto answer = fakes::run_routing_check(sql, cluster_.galera.tables(node_).routing))
    return *answer;
  if (fakes::selects_events(sql) ||
      fakes::switch_scheduler(sql, cluster_.galera.tables(node_).routing,
                              cluster_.galera.variables(node_).runs_events))
    return rows;
  if (fakes::lists_work(sql)) return Rows{{{"0", "1", "0", "1", "0"}}};  // No client is busy.
  if (fakes::takes_writer_role(sql) && !cluster_.galera.can_commit(node_))
    return Error{Code::TimedOut, "the causal read has timed out"};
  if (auto answer = fakes::change_role(sql, cluster_.galera.tables(node_).routing,
                                       cluster_.galera.variables(node_).role,
                                       cluster_.galera.variables(node_).proxy_networks))
    return *answer;
  if (last.starts_with("SELECT @@wsrep_provider_options"))
    return Rows{{std::vector{cluster_.galera.provider_options(node_)}}};
  if (last.starts_with("SET GLOBAL wsrep_provider_options")) {
    for (const std::string& statement : sql.statements)
      cluster_.galera.set_provider_option(node_, text_between(statement, "'", "'"));
    return Rows{};
  }
  if (last.starts_with("SET GLOBAL proxy_protocol_networks")) {
    cluster_.galera.variables(node_).proxy_networks = text_between(last, "'", "'");
    return rows;
  }
  if (last == "FLUSH LOCAL SSL") {
    cluster_.galera.reload_certificates(node_);
    return rows;
  }
  if (last.starts_with("SET GLOBAL wsrep_sst_method")) {
    cluster_.galera.set_sst_method(node_, "mariabackup");
    return rows;
  }
  if (contains(last, "information_schema.PROCESSLIST") && !contains(last, "GLOBAL_STATUS")) {
    rows.rows.push_back({env_.rng.one_in(4) ? "0" : "1", "7"});  // One client, which soon leaves.
    return rows;
  }
  if (auto answer = fakes::answer_preflight(last)) return *answer;
  if (last.starts_with(kSentinelQuery)) {
    const bool creates = contains(sql.statements, "CREATE DATABASE IF NOT EXISTS skep");
    if (creates) cluster_.galera.create_sentinel();
    if (!cluster_.galera.has_sentinel()) return agent::sql_error(1146, "no such table");
    rows.rows.push_back(cluster_.galera.sentinel(node_));
    return rows;
  }
  if (last.starts_with("SHOW") || last.starts_with("SELECT")) {
    auto status = *cluster_.galera.status(node_);
    rows.rows.reserve(status.size());
    while (!status.empty()) {
      auto pair = status.extract(status.begin());
      auto& row = rows.rows.emplace_back(2);
      row[0] = std::move(pair.key());
      row[1] = std::move(pair.mapped());
    }
  }
  return rows;
}

Duration SimMachine::commit_delay(const Effect& effect) const {
  const auto* sql = std::get_if<RunSql>(&effect);
  const NodeId& flapping = cluster_.links.flapping();
  const bool waits = sql != nullptr && sql->statements.back() == kCausalRead && !flapping.empty() &&
                     cluster_.galera.is_synced(flapping);
  return waits ? cluster_.links.remaining_flap(env_.queue.now()) : Duration{0};
}

std::optional<EffectResult> SimMachine::read_table(const RunTool& tool) {
  if (!contains(tool.input, kTableRead)) return std::nullopt;
  if (!cluster_.galera.is_listening(node_))
    return ToolResult{.status = 1, .err = "ERROR 2002 (HY000): Can't connect to local server"};
  if (cluster_.galera.damage(node_) != Damage::Table) return ToolResult{};
  return ToolResult{.status = 1,
                    .err = "ERROR 1034 (HY000) at line 7: Index for table 't' is corrupt"};
}

std::optional<EffectResult> SimMachine::run_replicated(const Effect& effect) {
  if (!uses_replicated_tables(effect)) return std::nullopt;
  if (host_.agent_is_locked_out) return EffectResult(sql_error(1698, "Access denied"));
  if (!cluster_.galera.can_commit(node_))
    return EffectResult(sql_error(1047, "WSREP is not ready"));
  ReplicatedTables& tables = cluster_.galera.tables(node_);
  const auto* sql = std::get_if<RunSql>(&effect);
  if (sql != nullptr && fakes::run_routing_setup(*sql, tables.routing)) return EffectResult(Rows{});
  return tables.accounts.perform(effect);
}

EffectResult SimMachine::run_remote_sql(const RunRemoteSql& sql) {
  if (spec_ && (sql.port == spec_->endpoint.writer_port || sql.port == spec_->endpoint.reader_port))
    return Error{Code::Unavailable, "logins through a proxy are not modeled"};
  const SimMachine* target = destination(sql.address, sql.from_container);
  if (target == nullptr || !cluster_.links.reaches_client_port(node_, target->node_))
    return Error{Code::TimedOut, "no response"};
  GaleraModel& galera = cluster_.galera;
  if (!galera.is_listening(target->node_)) return Error{Code::Unavailable, "refused"};
  fakes::FakeClientPort port = galera.client_port(target->node_);
  port.client_address = address_;
  const bool writes = sql.statements.back().starts_with("INSERT");
  if (writes && port.primary && !galera.can_commit(target->node_))
    return Error{Code::TimedOut, "no response"};
  fakes::FakeRoutingTables& tables = galera.tables(target->node_).routing;
  const std::uint64_t version = tables.record.version;
  EffectResult result = fakes::run_remote_sql(sql, port, tables);
  if (tables.record.version != version) {
    env_.trace.log(node_.value, "makes " + tables.record.writer.value + " the writer");
    ++env_.recorder.changes;
  }
  return result;
}

}  // namespace skep::sim
