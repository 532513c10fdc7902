// The SQL that controls and observes a member's replication connection. Pure.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/sql.h"
#include "coordinator/direct/live_import/record.h"
#include "protocol/mariadb/gtid_position.h"
#include "protocol/mariadb/tables.h"

namespace skep::coordinator::live_import {

struct Replica {
  NodeId node{};
  bool configured = false;  // The member has the import's connection.
  bool running = false;     // This includes trying to reconnect.
  bool has_other_source = false;
  std::optional<std::int64_t> lag_seconds{};
  std::uint64_t skip_counter = 0;  // Set by the operator. CHANGE MASTER would reset it.
  std::string receive_error{};
  std::string apply_error{};
  GtidPosition applied{};  // Known on every member.
};

/// On members that only receive the changes through Galera, parallel appliers record GTIDs out of
/// order. The table has the highest one, whereas the variable may not.
inline constexpr const char* kReplicaQuery =
    "SELECT CONCAT_WS('-', domain_id, server_id, seq_no) FROM mysql.gtid_slave_pos"
    " WHERE domain_id <> @@wsrep_gtid_domain_id; SHOW ALL SLAVES STATUS";

Result<Replica> parse_replica(const NodeId& node, const std::vector<SqlRow>& rows);

/// Configures and starts the connection, which ignores `sequences`. The result contains the
/// password.
Secret start_replica_sql(const Record& record, const std::vector<protocol::TableName>& sequences,
                         bool encrypted, std::uint64_t skip_counter);

inline constexpr const char* kStopReplica = "STOP SLAVE 'skep_import';\n";
/// Also deletes the relay logs and the file with the password.
inline constexpr const char* kRemoveReplica = "RESET SLAVE 'skep_import' ALL;\n";

/// Fails with Reason::ImportStopped, and says how to continue, unless changes are arriving.
Result<void> check_following(const Replica& replica, const Source& source);

}  // namespace skep::coordinator::live_import
