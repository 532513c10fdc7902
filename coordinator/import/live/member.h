// Connects to a member, and from its container to the source.

#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/ids.h"
#include "coordinator/import/live/source.h"
#include "coordinator/remote/sql_session.h"
#include "protocol/mariadb/gtid_position.h"

namespace skep::coordinator::live_import {

using Session = std::unique_ptr<SqlSession>;
using Argv = std::vector<std::string>;
using protocol::GtidPosition;

/// Receives a line that replaces the previous one. An error stops the work.
using OnProgress = std::function<Result<void>(const std::string&)>;

/// For statements whose duration depends on the data.
inline constexpr Duration kLongTimeout = std::chrono::weeks(1);

/// Returns input for the client, which would cut a compound statement at its first semicolon.
std::string as_one_statement(const std::string& sql);

/// All sessions use UTC and an empty sql_mode, and have no time limits.
struct Member {
  NodeId name;
  InContainer in_container;
  /// See shared_session(). Copies of a member share it too.
  std::shared_ptr<Session> kept_session = std::make_shared<Session>();

  /// Opens a session whose reads see all earlier commits of the cluster.
  Result<Session> connect() const;
  /// Like connect(), but with a job account instead of root.
  Result<Session> connect_as(const Grants& grants) const;
  /// Like connect(), but keeps the session for later calls, because a new one takes half a second.
  /// The result is valid until the next call. Not thread-safe.
  Result<SqlSession*> shared_session() const;
  /// Runs statements in that session. Errors start with the member's name.
  Result<std::vector<SqlRow>> query(const std::string& statements,
                                    Duration timeout = SqlSession::kDefaultTimeout) const;
  /// Like query(), but discards the rows.
  Result<void> execute(const std::string& statements,
                       Duration timeout = SqlSession::kDefaultTimeout) const;

  /// Opens a session on the source, and stores its CA at kSourceCaPath.
  /// Fails with Reason::ImportSourceUnreachable.
  Result<Session> connect_to(const Source& source) const;
  /// Returns the output of mariadb-dump for the source. It must fit into memory.
  Result<std::string> dump_from(const Source& source, const Argv& arguments) const;
};

/// All data members. The writer is first.
using Members = std::vector<Member>;

}  // namespace skep::coordinator::live_import
