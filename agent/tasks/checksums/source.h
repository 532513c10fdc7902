// What a replica's follower needs to read its source's tables too. README.md explains how.

#pragma once

#include <cstdint>
#include <string>

#include "agent/effects/effect.h"
#include "protocol/mariadb/file_position.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::tasks::source {

/// The member's replication connection.
struct Connection {
  std::string host;
  std::uint16_t port = 0;
  bool follows = false;  // It is connected, and applies without an end.
  protocol::FilePosition applied{};
};

inline constexpr const char* kShowConnection = "SHOW ALL SLAVES STATUS";
/// A member that has none does not follow.
Connection parse_connection(const Rows& rows);

/// Each returns `sql` for a session on the member that `connection` leads to. Only the lister may
/// open a view. Once the pairing has ended, they have no password.
RunInSession as_reader(const protocol::NodeSpec& spec, const Connection& connection,
                       std::string sql);
RunInSession as_lister(const protocol::NodeSpec& spec, const Connection& connection,
                       std::string sql);

/// Allows for a login with TLS across an ocean.
inline constexpr Duration kAnswerTimeout{5'000};

/// Begins the reader's session. With sql_log_bin, rolling back to the savepoint would not release
/// metadata locks.
std::string reader_settings();
/// Waits for nothing on the source, and needs none of Skep's tables there.
inline constexpr const char* kTakeSnapshot =
    "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY; SAVEPOINT aligned;"
    " SHOW SESSION STATUS LIKE 'Binlog\\_snapshot\\_%'";
/// Returns the end of the last transaction that the snapshot has, or fails with Code::Corrupt.
Result<protocol::FilePosition> parse_snapshot(const Rows& rows);

/// Returns `cause` with Reason::SourceNotCompared. The members could still be compared.
Error failure(Error cause);

}  // namespace skep::agent::tasks::source
