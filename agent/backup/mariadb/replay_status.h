// Follows the replication threads of a scratch server through one relay log, and explains why they
// did not reach its end.

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/sql.h"
#include "common/time.h"
#include "protocol/mariadb/gtid.h"

namespace skep::backup {

inline constexpr std::string_view kRelayLogName = "relay.000001";

/// One part of the transactions to replay.
struct RelayLog {
  struct Transaction {
    protocol::Gtid gtid;
    std::uint64_t begin = 0;  // Its offset in the file.
  };
  std::vector<Transaction> transactions{};
  std::uint64_t size = 0;
  bool is_last = false;  // The input has ended, possibly within a transaction.

  /// Returns the last transaction of `domain` that begins before `offset`.
  std::optional<protocol::Gtid> gtid_before(std::uint64_t offset, std::uint32_t domain) const;

  /// Returns the first transaction that begins at `offset` or later.
  std::optional<protocol::Gtid> gtid_from(std::uint64_t offset) const;
};

/// Returns the offset up to which the relay log is committed, or 0 if that is unknown. `text` is
/// the server's relay-log-info-file, which it rewrites after each commit, and which outlasts it.
std::uint64_t parse_relay_log_info(std::string_view text);

struct ReplayStatus {
  bool is_running = false;
  std::string error{};      // Why the threads have stopped.
  std::string relay_log{};  // The file and the offset that the server has reached.
  std::uint64_t offset = 0;
  std::vector<std::string> gtids{};   // The last one applied in each domain.
  std::string work{};                 // It changes whenever a row or a page is read or written.
  std::vector<std::string> states{};  // Of the threads that are not idle.

  /// Returns whether all of `relay` is committed. The server reads ahead of its workers, and STOP
  /// SLAVE would drop the transactions that still wait for one.
  bool has_applied(const RelayLog& relay) const;
};

/// Statements that wait up to five seconds for the threads to become idle, and show their status.
std::string_view replay_status_query();

/// Returns a status that is not running unless `rows` is the output of replay_status_query().
ReplayStatus parse_replay_status(const std::vector<SqlRow>& rows);

/// How long a replay may do no work. It does not limit a statement that works for hours.
inline constexpr Duration kReplayStallLimit = std::chrono::minutes(5);

/// Tells a slow statement from one that will never end, by the server's count of rows and pages.
/// CPU time would not do: a server with deadlocked workers can use a whole core (11.8.10).
class ReplayStallDetector {
 public:
  ReplayStallDetector(bool is_parallel, Tick now) : is_parallel_(is_parallel), worked_at_(now) {}

  enum class Verdict { Working, Waiting, Stalled };
  Verdict judge(const ReplayStatus& status, Tick now);

 private:
  bool is_parallel_;
  Tick worked_at_;
  ReplayStatus previous_;
};

/// Return errors with Reason::ReplayFailed, which do not say where yet.
Error replay_rejected(const ReplayStatus& status);
Error replay_stalled(const ReplayStatus& status);

/// Completes an error of the replay with the transaction that `failed`, if that is known, and with
/// the point that can still be restored. A crash of the server becomes Reason::ReplayFailed too.
/// Other errors, such as a lack of memory, say nothing about the archive and stay as they are.
Error explain_replay_failure(Error error, const std::optional<protocol::Gtid>& failed,
                             const std::optional<protocol::Gtid>& last_applied);

}  // namespace skep::backup
