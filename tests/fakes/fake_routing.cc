#include "tests/fakes/fake_routing.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "agent/effects/results.h"
#include "agent/routing/tables.h"
#include "common/reasons/certificates.h"
#include "common/reasons/galera.h"
#include "common/strings.h"
#include "tests/fakes/fake_certificates.h"

namespace skep::fakes {
namespace {

agent::Rows client_port_status(const FakeClientPort& member, bool ready) {
  return {{{"wsrep_cluster_status", member.primary ? "Primary" : "non-Primary"},
           {"wsrep_ready", ready ? "ON" : "OFF"},
           {"wsrep_local_state_comment", member.state},
           {"wsrep_cluster_state_uuid", member.state_uuid},
           {"wsrep_cluster_conf_id", std::to_string(member.view)},
           {"wsrep_last_committed", std::to_string(member.last_committed)},
           {"wsrep_local_cached_downto",
            std::to_string(static_cast<std::uint64_t>(member.oldest_cached))},
           {"wsrep_local_recv_queue", std::to_string(member.receive_queue)},
           {"wsrep_incoming_addresses", member.incoming_addresses}}};
}

agent::Rows routing_rows(const std::string& query, const FakeRoutingTables& tables) {
  agent::Rows rows;
  for (const auto& [cluster, account] : tables.accounts) {
    if (!query.ends_with("'" + cluster + "'")) continue;
    rows.rows.push_back(
        {"account", "", std::to_string(account.revision), account.requires_tls ? "1" : "0"});
  }
  if (const auto& record = tables.record; record.version > 0) {
    rows.rows.push_back({"writer", record.writer.value, std::to_string(record.version),
                         std::to_string(record.switchover)});
  }
  for (const auto& [node, members] : tables.unreachable)
    rows.rows.push_back({"reachability", node, members, "0"});
  return rows;
}

agent::Rows catalog_rows(const FakeRoutingTables& tables) {
  agent::Rows rows;
  for (const auto& [node, catalog] : tables.catalogs) {
    rows.rows.push_back(
        {node, catalog.series, std::to_string(catalog.accounts), std::to_string(catalog.schemas)});
  }
  return rows;
}

agent::Rows handover_rows(const FakeRoutingTables& tables) {
  agent::Rows rows;
  for (const auto& [node, handover] : tables.handovers) {
    rows.rows.push_back({std::to_string(handover.version), node, join(handover.clients, ","),
                         handover.forced ? "1" : "0"});
  }
  return rows;
}

bool are_tables_intact(const FakeRoutingTables& tables) {
  return tables.exist && tables.damage == TableDamage::None &&
         tables.record.version <= agent::routing::max_writer_version(tables.seqno);
}

void insert_routing_row(const std::string& statement, FakeRoutingTables& tables) {
  std::vector<std::string> values = split_fields(text_between(statement, " SELECT ", " FROM DUAL"));
  for (std::string& value : values) value = trim(value, "',");
  if (statement.starts_with("INSERT INTO skep.reachability")) {
    tables.unreachable[values.at(1)] = values.at(2);
  } else if (statement.starts_with("INSERT INTO skep.catalog")) {
    tables.catalogs[values.at(1)] = {values.at(2), std::stoull(values.at(3)),
                                     std::stoull(values.at(4))};
  } else if (statement.starts_with("INSERT INTO skep.handover")) {
    const std::vector<std::string> clients = split(values.at(3), ',');
    tables.handovers[values.at(1)] = {
        std::stoull(values.at(2)), {clients.begin(), clients.end()}, values.at(4) == "1"};
  } else if (std::stoull(values.at(2)) > tables.record.version) {
    tables.record = {std::stoull(values.at(2)), NodeId(values.at(1)), std::stoull(values.at(3))};
  }
}

Result<agent::Rows> run_routing_statement(const std::string& statement,
                                          const FakeClientPort& member, FakeRoutingTables& tables) {
  const bool ready = member.primary && !member.state.starts_with("Joining");
  if (statement.starts_with("SET ")) return agent::Rows{};
  if (statement.starts_with("SHOW ")) return client_port_status(member, ready);
  if (statement.starts_with("SELECT @@")) {
    return agent::Rows{
        {{member.read_only ? "1" : "0", member.wsrep_on ? "1" : "0",
          member.rejects_queries ? "ALL" : "NONE", member.proxy_networks,
          "skep_monitor@" + member.client_address, member.runs_events ? "ON" : "OFF",
          std::to_string(member.role.sync_wait), member.role.name, "0", member.clock}}};
  }
  if (!ready || member.rejects_queries)
    return Error{Code::Unavailable, "1047 WSREP is not ready", Reason::SqlServerError};
  if (!tables.exist) return agent::sql_error(1146, "Table 'skep.writer' doesn't exist");
  if (tables.damage == TableDamage::Unreadable)
    return Error{Code::Unavailable, "1054 Unknown column", Reason::SqlServerError};
  if (statement.starts_with("SELECT node")) return catalog_rows(tables);
  if (statement.starts_with("SELECT version")) return handover_rows(tables);
  if (statement.starts_with("SELECT ")) return routing_rows(statement, tables);
  if (member.read_only) return Error{Code::Unavailable, "1290 read-only", Reason::SqlServerError};
  if (tables.damage == TableDamage::RejectsWrites)
    return Error{Code::Unavailable, "4025 CONSTRAINT failed", Reason::SqlServerError};
  if (member.wsrep_on && tables.damage != TableDamage::IgnoresWrites)
    insert_routing_row(statement, tables);
  return agent::Rows{};
}

}  // namespace

agent::EffectResult run_remote_sql(const agent::RunRemoteSql& sql, const FakeClientPort& member,
                                   FakeRoutingTables& tables) {
  if (member.too_many_connections) return agent::sql_error(1040, "Too many connections");
  const bool plain = sql.authorities.empty();
  if (!plain && !member.certificate.empty() && !fake_accepts(sql.authorities, member.certificate))
    return Error{Code::Unavailable, "unknown issuer", Reason::CertificateUntrusted};
  if (!tables.passwords.contains(sql.password.reveal()) || (plain && tables.requires_tls))
    return agent::sql_error(1045, "Access denied");
  tables.seqno = std::max(tables.seqno, member.last_committed);
  agent::RemoteRows result{.round_trip = member.round_trip};
  result.completed.reserve(sql.statements.size());
  for (const std::string& statement : sql.statements) {
    auto rows = run_routing_statement(statement, member, tables);
    if (!rows) {
      result.failure = std::move(rows).error();
      break;
    }
    result.completed.push_back(*std::move(rows));
  }
  return result;
}

std::optional<agent::EffectResult> run_routing_check(const agent::RunSql& sql,
                                                     const FakeRoutingTables& tables) {
  if (!contains(sql.statements.back(), "lacks privileges on skep.")) return std::nullopt;
  if (are_tables_intact(tables)) return agent::Rows{};
  return agent::sql_error(1146, "skep.writer is missing or was changed");
}

bool switch_scheduler(const agent::RunSql& sql, const FakeRoutingTables& tables,
                      bool& runs_events) {
  if (contains(sql.statements, "SET GLOBAL event_scheduler = OFF")) {
    runs_events = false;
    return true;
  }
  const std::string& last = sql.statements.back();
  if (!contains(last, "SET GLOBAL event_scheduler = ON")) return false;
  if (std::stoull(text_between(last, "@version = ", " ")) == tables.record.version)
    runs_events = true;
  return true;
}

std::optional<agent::Rows> change_role(const agent::RunSql& sql, const FakeRoutingTables& tables,
                                       FakeRole& role, std::string& proxy_networks) {
  const auto change = std::ranges::find_if(sql.statements, [](const std::string& statement) {
    return contains(statement, "SET GLOBAL init_connect = CONCAT(");
  });
  if (change == sql.statements.end()) return std::nullopt;
  agent::Rows rows;
  if (takes_writer_role(sql)) {
    rows.rows.push_back({role.name, "0"});
    if (std::stoull(text_between(*change, "@version = ", " ")) != tables.record.version)
      return rows;
  }
  const std::string assigned = text_between(*change, "CONCAT(", "REPLACE");
  role.name = contains(assigned, "writer")   ? "writer"
              : contains(assigned, "reader") ? "reader"
                                             : "";
  proxy_networks = text_between(*change, "proxy_protocol_networks = '", "'");
  if (contains(*change, "wsrep_sync_wait"))
    parse_integer_into(text_between(*change + ";", "wsrep_sync_wait = ", ";"), role.sync_wait);
  return rows;
}

bool takes_writer_role(const agent::RunSql& sql) {
  return sql.statements.back() == "SELECT @previous, @highest_id";
}

bool lists_work(const agent::RunSql& sql) {
  return sql.statements.back().starts_with("SELECT IF(ID = CONNECTION_ID(), 0, ID)");
}

bool selects_events(const agent::RunSql& sql) {
  return contains(sql.statements.back(), "END AS need");
}

bool run_routing_setup(const agent::RunSql& sql, FakeRoutingTables& tables) {
  if (!sql.statements.back().starts_with("GRANT Select ON skep.monitor_account")) return false;
  const auto alter = std::ranges::find_if(sql.statements, [](const std::string& statement) {
    return contains(statement, "ALTER USER");
  });
  if (!are_tables_intact(tables)) tables.record = {};
  tables.exist = true;
  tables.damage = TableDamage::None;
  const auto values = split(text_between(*alter, "monitor_account SELECT ", " FROM DUAL"), ',');
  const std::uint64_t revision = std::stoull(values.at(1));
  const std::uint64_t max_revision = std::stoull(text_between(*alter, "revision <= ", ")"));
  agent::routing::AccountRecord& account = tables.accounts[trim(values.at(0), "'")];
  if (account.revision > revision && account.revision <= max_revision) return true;
  tables.requires_tls = contains(*alter, "REQUIRE SSL");
  account = {revision, tables.requires_tls};
  tables.passwords.clear();
  for (const std::string& word : split_fields(*alter)) {
    if (word.starts_with("QUOTE(PASSWORD(")) tables.passwords.insert(text_between(word, "'", "'"));
  }
  return true;
}

}  // namespace skep::fakes
