// One connection to a member, through the MariaDB client in its container.

#pragma once

#include <sys/types.h>

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/descriptor.h"
#include "common/job_account.h"
#include "common/result.h"
#include "common/sql.h"
#include "common/time.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/nodes/machine.h"

namespace skep::coordinator {

/// Returns the command that runs a program in a member's container, with standard input.
using InContainer =
    std::function<Result<std::vector<std::string>>(const std::vector<std::string>&)>;

/// Returns the way into the container of the machine's member. `context` must outlive it.
InContainer in_member_container(const ClusterContext& context, Machine machine);

/// The first error ends the session, so no later statement runs. The call then fails with
/// Code::Invalid and MariaDB's message ("ERROR 1146 (42S02) at line 3: ..."), with
/// Code::Unavailable if the client could not run, or with Code::TimedOut. A timeout counts from the
/// last input that was accepted or output that arrived.
class SqlSession {
 public:
  static constexpr Duration kDefaultTimeout{60'000};

  /// Connects with utf8mb4 and a job account that has only `grants`. Use this for everything that
  /// touches the objects of applications. Does not wait: the first query reports a failure.
  static Result<std::unique_ptr<SqlSession>> start(const InContainer& in_container,
                                                   const Grants& grants);

  /// Runs any command that starts a MariaDB client with client_options().
  static Result<std::unique_ptr<SqlSession>> start(const std::vector<std::string>& argv);
  static std::vector<std::string> client_options();

  SqlSession(const SqlSession&) = delete;
  SqlSession& operator=(const SqlSession&) = delete;
  /// Disconnects without waiting for statements that were sent.
  ~SqlSession();

  /// Sends client input without waiting for results. It may be binary, and may use DELIMITER but no
  /// other client command. Blocks only while the server is behind.
  Result<void> send(std::string_view input, Duration timeout = kDefaultTimeout);

  /// Waits until all input has run, and returns the rows since the last call. The input must not
  /// end inside a statement, and the delimiter must be ";".
  Result<std::vector<SqlRow>> receive(Duration timeout = kDefaultTimeout);

  /// Runs one or more statements and returns all their rows. The last ";" is optional.
  Result<std::vector<SqlRow>> query(std::string_view statements,
                                    Duration timeout = kDefaultTimeout);

  /// Like query(), but fails with Code::Corrupt unless the result is a single value.
  Result<std::string> query_value(std::string_view statements, Duration timeout = kDefaultTimeout);

  /// Runs complete statements, and passes on each row as it arrives, so the result can have any
  /// size if the client has --quick. After an error of `on_row`, the session is unusable.
  Result<void> for_each_row(const std::string& statements,
                            const std::function<Result<void>(const SqlRow&)>& on_row,
                            Duration timeout = kDefaultTimeout);

 private:
  SqlSession(pid_t client, Descriptor socket, Descriptor errors);

  /// Waits for the client once, collects its output, and removes what it accepts from `input`.
  Result<void> exchange(std::string_view& input, Duration timeout);

  pid_t client_;
  Descriptor socket_;  // The client's stdin and stdout.
  Descriptor errors_;
  std::string output_;
  std::string error_output_;
};

/// Opens a session of root, for statements that Skep has written.
Result<std::unique_ptr<SqlSession>> open_root_session(const InContainer& member);

}  // namespace skep::coordinator
