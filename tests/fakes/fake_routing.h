// Answers the SQL of agent/routing: the probes of a member's client port, the writes to the routing
// tables, and the statements that create those tables and the monitor account.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "agent/effects/effect.h"
#include "agent/routing/records.h"

namespace skep::fakes {

/// What an administrator has done to the tables, apart from changing their rows.
enum class TableDamage : std::uint8_t {
  None,
  Unreadable,     // A column is missing, or a view has taken the place of a table.
  RejectsWrites,  // A constraint fails, or the account lacks a privilege.
  IgnoresWrites,  // A trigger undoes them.
};

/// What the members of a cluster replicate among themselves.
struct FakeRoutingTables {
  std::set<std::string> passwords;  // Empty if the monitor account does not exist.
  bool requires_tls = false;
  std::map<std::string, agent::routing::AccountRecord> accounts;  // By cluster ID.
  bool exist = false;
  agent::routing::WriterRecord record;
  std::map<std::string, std::string> unreachable;                     // By observer.
  std::map<std::string, agent::routing::CatalogRecord> catalogs{};    // By node.
  std::map<std::string, agent::routing::HandoverRecord> handovers{};  // By node.
  TableDamage damage = TableDamage::None;
  std::int64_t seqno = 0;  // The highest wsrep_last_committed of a member that has been queried.
  bool operator==(const FakeRoutingTables&) const = default;
};

/// The global variables that make up a member's role in single-writer mode.
struct FakeRole {
  std::string name{};  // "writer", "reader" or ""
  std::uint32_t sync_wait = 0;
  bool operator==(const FakeRole&) const = default;
};

/// A member that accepts connections.
struct FakeClientPort {
  bool primary = true;
  std::string state = "Synced";  // wsrep_local_state_comment
  std::string state_uuid{};
  std::uint64_t view = 1;
  std::string incoming_addresses{};  // "10.77.0.11:3306,10.77.0.12:3306"
  std::int64_t last_committed = 0;
  std::uint32_t receive_queue = 0;
  bool read_only = false;
  bool wsrep_on = true;
  bool rejects_queries = false;
  bool too_many_connections = false;
  bool runs_events = false;
  FakeRole role{};
  std::string proxy_networks = "*";
  std::string client_address{};  // Where the member sees the connection come from.
  std::string certificate{};     // See fake_certificates.h. If empty, every client trusts it.
  Duration round_trip{0};
  std::int64_t oldest_cached = -1;  // -1 if the write-set cache is empty.
  std::string clock{};              // UNIX_TIMESTAMP(), or empty if it is not modeled.
};

/// Runs `sql` on `member`. Only a writable member of the Primary component changes `tables`.
agent::EffectResult run_remote_sql(const agent::RunRemoteSql& sql, const FakeClientPort& member,
                                   FakeRoutingTables& tables);

/// Returns the result of `sql` if it checks whether the tables are intact.
std::optional<agent::EffectResult> run_routing_check(const agent::RunSql& sql,
                                                     const FakeRoutingTables& tables);

/// Returns whether `sql` starts or stops the event scheduler. If so, applies it to `runs_events`.
bool switch_scheduler(const agent::RunSql& sql, const FakeRoutingTables& tables, bool& runs_events);

/// Returns the result of `sql` if it gives a member a role, and applies it to its variables.
std::optional<agent::Rows> change_role(const agent::RunSql& sql, const FakeRoutingTables& tables,
                                       FakeRole& role, std::string& proxy_networks);

/// Returns whether `sql` is the one of them that begins with a causal read.
bool takes_writer_role(const agent::RunSql& sql);

/// Returns whether `sql` lists what the sessions of applications are working on.
bool lists_work(const agent::RunSql& sql);

/// Returns whether `sql` selects the events that need something.
bool selects_events(const agent::RunSql& sql);

/// Returns whether `sql` creates the monitor account and the tables. If so, applies it to `tables`.
bool run_routing_setup(const agent::RunSql& sql, FakeRoutingTables& tables);

}  // namespace skep::fakes
