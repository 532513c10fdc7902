// Remembers which activities of the service have failed, and when to retry them.

#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocol/backup/status.h"

namespace skep::backup {

/// Returns 30 s after the first attempt, and twice as long after each further one, up to 4 hours.
Duration slow_retry_delay(std::uint32_t attempts);

class Problems {
 public:
  /// Counts a failure, or forgets the problem after a success. Jobs are retried after
  /// slow_retry_delay(), and the other activities after 2 to 30 s.
  void record(protocol::BackupActivity activity, const Result<void>& outcome, Now now);
  void forget(protocol::BackupActivity activity) { entries_.erase(activity); }
  /// Ends all delays. The problems remain until their activities succeed.
  void retry_now();

  bool may_try(protocol::BackupActivity activity, Tick now) const;
  /// Returns null unless the last attempt has failed.
  const protocol::BackupProblem* find(protocol::BackupActivity activity) const;
  /// The texts are short enough for a health sample.
  std::vector<protocol::BackupProblem> list() const;

 private:
  struct Entry {
    protocol::BackupProblem problem;
    Tick retry_at{};
  };
  std::map<protocol::BackupActivity, Entry> entries_;
};

/// Returns `error` with a reason, and with texts that are short enough for a health sample.
Error reportable_error(Error error);

}  // namespace skep::backup
