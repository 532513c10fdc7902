// Sql: statements on the member's unix socket, on one connection that is kept open.  The only place
// that knows libmariadb.

#pragma once

#include <map>
#include <memory>
#include <string>

#include "agent/effects/effect.h"
#include "agent/runtime/executor/hangups.h"

namespace skep::agent::executor {

/// For one thread.
class Sql {
 public:
  /// `hangups`, which outlives us, watches each connection; null: nobody does.
  explicit Sql(const HangupWatcher* hangups = nullptr);
  Sql(const Sql&) = delete;
  Sql& operator=(const Sql&) = delete;
  ~Sql();

  /// As root through unix_socket: the agent is uid 0.  NULL is an empty text.
  /// Code::NotFound: nobody listens there.  Code::Unavailable: it does not answer, or a statement
  /// failed, with the server's words.
  Result<Rows> run(const RunSql& sql);

 private:
  class Connection;
  const HangupWatcher* hangups_;
  std::map<std::string, std::unique_ptr<Connection>> connections_;  // by socket
};

}  // namespace skep::agent::executor
