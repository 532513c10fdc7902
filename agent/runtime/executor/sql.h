// Runs SQL statements on the local MariaDB server through its Unix socket.

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/effects/effect.h"
#include "agent/runtime/executor/hangups.h"

namespace skep::agent::executor {

/// Not thread-safe.
class Sql {
 public:
  /// If `hangups` is given, connections stay open and are watched by it, so it must outlive this
  /// object. Otherwise each run() connects again, as the server may have restarted in between.
  explicit Sql(const HangupWatcher* hangups = nullptr);
  Sql(const Sql&) = delete;
  Sql& operator=(const Sql&) = delete;
  ~Sql();

  /// Runs the statements as root, with unix_socket authentication, and returns the rows of the last
  /// one. NULL becomes "". Fails with Code::NotFound if no server is listening, and with the result
  /// of sql_error() if the server does not respond or a statement fails. With grants, a job account
  /// runs them on a new connection. Also fails while an earlier run is still on the server
  /// (abandoned_sql.h).
  Result<Rows> run(const RunSql& sql);

  /// Returns nullopt while the statements are running. The session stays open after an error.
  Result<std::optional<Rows>> run(const RunInSession& sql);
  void close_sessions();

 private:
  class Connection;
  class Session;
  static Result<Rows> run_as_job(const RunSql& sql);

  const HangupWatcher* hangups_;
  std::map<std::string, std::unique_ptr<Connection>> connections_;  // By socket path.
  std::map<std::string, std::unique_ptr<Session>> sessions_;        // By name.
};

}  // namespace skep::agent::executor
