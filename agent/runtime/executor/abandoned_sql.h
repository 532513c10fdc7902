// Keeps abandoned SQL sessions from piling up on a server.
//
// A client that times out can only disconnect. A statement that waits in Galera's commit order, or
// for a hung disk, stays on the server even so: neither KILL nor max_statement_time ends it. Each
// statement therefore has a comment that identifies its batch, and a batch is not run again while
// the server's process list shows an overdue one. That also holds across restarts of the agent.

#pragma once

#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/time.h"

namespace skep::agent::executor {

/// Unlike information_schema.PROCESSLIST, this needs no temporary table, and so no disk.
inline constexpr const char* kListSessions = "SHOW PROCESSLIST";
inline constexpr const char* kStillRunning = "an earlier attempt is still running on the server";

/// Returns the comment with which to begin each of `statements`. It does not depend on their
/// numbers and string literals, so it reveals no password.
std::string batch_comment(const std::vector<std::string>& statements);

/// Returns the user of `session`, a row of kListSessions, if it has been running a statement with
/// `comment` for at least `timeout`, or else "". Check the user, as anyone can send the comment.
std::string_view abandoning_user(const std::vector<std::string>& session, std::string_view comment,
                                 Duration timeout);

/// The batches whose last run ended in time, so that the next needs no kListSessions. Thread-safe.
class FinishedBatches {
 public:
  /// Returns whether the batch had finished on `server`, and forgets that.
  bool take(const std::string& server, const std::string& comment);
  void add(const std::string& server, const std::string& comment);

 private:
  std::mutex mutex_;
  std::set<std::string> batches_;
};

/// Returns those of the whole process. The next run of a batch may be on another thread.
FinishedBatches& finished_batches();

}  // namespace skep::agent::executor
