// Starts a transaction at the same seqno on all members. README.md explains how.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/ids.h"
#include "coordinator/direct/sql_session.h"

namespace skep::coordinator::verify_data {

struct Member {
  NodeId name;
  /// Opens a session with a job account, or as root if there are no grants.
  std::function<Result<std::unique_ptr<SqlSession>>(const Grants&)> connect;
};

/// The rows that each member returned, in the order of the members.
using RowsByMember = std::vector<std::vector<SqlRow>>;

/// One session on each member. They work in parallel. Errors start with the member's name.
class Sessions {
 public:
  static Result<Sessions> open(const std::vector<Member>& members, const Grants& grants);

  /// Sends complete statements to one member, or to all, without waiting.
  Result<void> send(std::size_t member, const std::string& statements);
  Result<void> send(const std::string& statements);

  /// Sends `statements` to all members, and returns the rows of everything that was sent.
  Result<RowsByMember> query(const std::string& statements,
                             Duration timeout = SqlSession::kDefaultTimeout);

 private:
  std::vector<NodeId> names_;
  std::vector<std::unique_ptr<SqlSession>> sessions_;
};

/// Releases a reader's metadata locks. It fails if the snapshot has ended.
inline constexpr const char* kReleaseTables = "ROLLBACK TO SAVEPOINT aligned;\n";

struct Snapshot {
  Sessions readers;
  RowsByMember listings;  // Of list_tables_sql().
  std::int64_t seqno = -1;
};

/// Fails if a member is unreachable or does not reach the barrier in time. Retrying may help.
Result<Snapshot> take_snapshot(const std::vector<Member>& members);

}  // namespace skep::coordinator::verify_data
