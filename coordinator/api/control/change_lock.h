// Lock: who changes the cluster, and who hosts its coordinator.  Both end with their process,
// however it ends.

#pragma once

#include <optional>
#include <string>
#include <utility>

#include "common/files.h"
#include "common/json.h"
#include "common/result.h"
#include "coordinator/model/lock_holder.h"

namespace skep::coordinator {

/// Held by a changing command for as long as it runs; `holder` beside it says who.
class ChangeLock {
 public:
  /// Code::Unavailable: another command changes the cluster; read_holder() tells which.
  static Result<ChangeLock> acquire(const std::string& directory, const LockHolder& holder);
  ChangeLock(ChangeLock&& other) noexcept
      : directory_(std::exchange(other.directory_, "")),
        lock_(std::move(other.lock_)),
        holder_(std::move(other.holder_)),
        written_at_(other.written_at_) {}
  ChangeLock& operator=(ChangeLock&& other) noexcept = delete;
  ~ChangeLock();

  /// What it does now, for those that are refused; written at most every kHolderEvery.
  void set_activity(const std::string& activity, Tick now);

 private:
  ChangeLock(std::string directory, FileLock lock, LockHolder holder)
      : directory_(std::move(directory)), lock_(std::move(lock)), holder_(std::move(holder)) {}

  std::string directory_;
  std::optional<FileLock> lock_;
  LockHolder holder_;
  Tick written_at_{};
};

/// Nothing where nobody has written; it may be of a command that was killed.
std::optional<LockHolder> read_holder(const std::string& directory);

Json encode_holder(const LockHolder& holder);
/// Returns an empty Holder if `document` is malformed.
LockHolder decode_holder(const Json& document);

/// This process, as it shows itself to others.
LockHolder current_process_holder(const std::string& command, Utc now);

/// Held by whoever hosts the coordinator: router, ledger, control socket.
Result<FileLock> acquire_hosting_lock(const std::string& directory);

}  // namespace skep::coordinator
