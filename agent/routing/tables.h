// The routing state that all nodes share, and the statements that change it.
//
// It is stored in replicated tables, so only the Primary component can change it. Each row is keyed
// by the cluster's state UUID or ID, so rows from a dump of another cluster are ignored. The
// contents are not trusted: see agent/clients/own_table.h.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/routing/records.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::routing {

struct Tables {
  WriterRecord record;
  AccountRecord account;
  /// The rows of skep.reachability: for each node, the members whose client port it cannot reach.
  std::map<NodeId, std::vector<std::string>> unreachable;
  /// Unset if skep.catalog cannot be read. Agents of version 1.0 neither create nor fill it.
  std::optional<std::map<NodeId, CatalogRecord>> catalogs;
  std::optional<std::map<NodeId, HandoverRecord>> handovers;  // Likewise.
};

/// The most clients that fit into a HandoverRecord.
constexpr std::size_t kMaxHandoverClients = 500;

/// Returns the highest version that a writer record can have on a member at `seqno`. Each version
/// takes a commit, so the limit grows as fast as the version. A fixed limit would have a last valid
/// version, after which the writer could never move.
std::uint64_t max_writer_version(std::int64_t seqno);

/// Returns a connection to `member` as the monitor account. Its one statement overrides the global
/// settings that would disturb the statements that the caller appends.
RunRemoteSql monitor_session(const protocol::NodeSpec& spec, const protocol::Peer& member);
/// For how long such a session is reused. A login costs several times as much as a probe. A member
/// that refuses only new connections is noticed this much later.
inline constexpr Duration kLoginInterval{15'000};

/// Returns the query for parse_tables(), which skips the rows that no agent can have written on a
/// member at `seqno`.
std::string select_tables(const protocol::NodeSpec& spec);
Tables parse_tables(const Rows& rows, std::int64_t seqno);

/// Returns the query for parse_catalogs(), which skips malformed rows.
std::string select_catalogs(const protocol::NodeSpec& spec);
std::map<NodeId, CatalogRecord> parse_catalogs(const Rows& rows);

/// Returns the query for parse_handovers(). It omits the clients of a row that is 10 s old, because
/// their ports may have been reused.
std::string select_handovers(const protocol::NodeSpec& spec);
std::map<NodeId, HandoverRecord> parse_handovers(const Rows& rows);

/// Returns a statement that stores `record` unless the table has the same or a higher version.
std::string store_record(const protocol::NodeSpec& spec, const WriterRecord& record);

/// Returns a statement that replaces the list of the members that this node cannot reach.
std::string store_unreachable(const protocol::NodeSpec& spec,
                              const std::vector<std::string>& members);

/// Returns a statement that replaces this node's row in skep.catalog.
std::string store_catalog(const protocol::NodeSpec& spec, const CatalogRecord& catalog);

/// Returns a statement that replaces this node's row in skep.handover.
std::string store_handover(const protocol::NodeSpec& spec, const HandoverRecord& handover);

/// Returns whether the account lacks the passwords or the TLS requirement of `login`.
bool is_outdated(const AccountRecord& account, const protocol::MonitorLogin& login);

/// Checks the tables and the account's privileges, as root on the local member. Fails with
/// Reason::SqlTableMissing if they need repair_tables_and_account().
RunSql check_tables(const protocol::NodeSpec& spec);

/// Creates or repairs the tables and the monitor account, as root on the local member. The account
/// keeps its passwords if their revision is higher than that of `spec`, up to `max_revision`.
RunSql repair_tables_and_account(const protocol::NodeSpec& spec, std::uint64_t max_revision);

}  // namespace skep::agent::routing
