// The routing state that all nodes share, and the statements that change it.
//
// It is stored in replicated tables, so only the Primary component can change it. Each row is keyed
// by the cluster's state UUID or ID, so rows from a dump of another cluster are ignored.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/routing/records.h"
#include "protocol/node_spec.h"

namespace skep::agent::routing {

/// The account that agents use over the network. It has access only to these tables.
constexpr std::string_view kMonitorUser = "skep_monitor";

struct Tables {
  WriterRecord record;
  AccountRecord account;
  /// The rows of skep.reachability: for each node, the members whose client port it cannot reach.
  std::map<NodeId, std::vector<std::string>> unreachable;
};

/// Returns a connection to `member` as the monitor account. Its one statement overrides the global
/// settings that would disturb the statements that the caller appends.
RunRemoteSql monitor_session(const protocol::NodeSpec& spec, const protocol::Peer& member);

/// Returns the query for parse_tables(), which skips malformed rows.
std::string select_tables(const protocol::NodeSpec& spec);
Tables parse_tables(const Rows& rows);

/// Returns a statement that stores `record` unless the table has the same or a higher version.
std::string store_record(const protocol::NodeSpec& spec, const WriterRecord& record);

/// Returns a statement that replaces the list of the members that this node cannot reach.
std::string store_unreachable(const protocol::NodeSpec& spec,
                              const std::vector<std::string>& members);

/// Returns whether the account lacks the passwords or the TLS requirement of `login`.
bool is_outdated(const AccountRecord& account, const protocol::MonitorLogin& login);

/// Creates or repairs the tables and the monitor account, as root on the local member. Fails
/// without changing the account if that has newer passwords than `spec`.
RunSql create_tables_and_account(const protocol::NodeSpec& spec);

}  // namespace skep::agent::routing
