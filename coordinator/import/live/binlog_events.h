// Reads the binary log of the source or of a member through SHOW BINLOG EVENTS.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "coordinator/remote/sql_session.h"
#include "protocol/mariadb/file_position.h"
#include "protocol/mariadb/gtid.h"

namespace skep::coordinator::live_import {

inline constexpr std::uint64_t kFirstEventOffset = 4;

struct BinlogEvent {
  protocol::FilePosition end;
  std::string type;  // Such as "Query" or "Write_rows".
  std::string server_id;
  std::string info;

  /// Returns the GTID of a MariaDB event of the type "Gtid".
  std::optional<protocol::Gtid> gtid() const;
};

/// Passes on the events from `start` to the end of the log, or until `on_event` returns false.
/// Fails with Code::NotFound if the server no longer has the file.
Result<void> read_events(SqlSession& server, const protocol::FilePosition& start,
                         const std::function<Result<bool>(const BinlogEvent&)>& on_event);

/// Returns the member's last GTID in the cluster's own domain.
Result<protocol::Gtid> read_own_gtid(SqlSession& member);

/// Returns the member's files that have all transactions after `own`, oldest first. There are none
/// if a purge or an SST has removed some of those transactions.
Result<std::vector<std::string>> binlogs_after(SqlSession& member, const protocol::Gtid& own);

}  // namespace skep::coordinator::live_import
