// The two file locks in the state directory: one for changing the cluster, and one for running its
// coordinator. The kernel releases both when the process exits.

#pragma once

#include <optional>
#include <string>
#include <utility>

#include "common/files.h"
#include "common/json.h"
#include "common/result.h"
#include "coordinator/model/lock_holder.h"

namespace skep::coordinator {

/// Held for the duration of a command that changes the cluster. The file `holder` describes that
/// command.
class ChangeLock {
 public:
  /// Takes the lock without waiting. Fails with Code::Unavailable if another command holds it (see
  /// read_holder()), and with Reason::LockNotWritable if the lock file cannot be opened.
  static Result<ChangeLock> acquire(const std::string& directory, const LockHolder& holder);
  ChangeLock(ChangeLock&& other) noexcept
      : directory_(std::exchange(other.directory_, "")),
        lock_(std::move(other.lock_)),
        holder_(std::move(other.holder_)),
        written_at_(other.written_at_) {}
  ChangeLock& operator=(ChangeLock&& other) noexcept = delete;
  ~ChangeLock();

  /// Records what the command is doing, for the error that other commands show. Writes the file at
  /// most once per second.
  void set_activity(const std::string& activity, Tick now);

 private:
  ChangeLock(std::string directory, FileLock lock, LockHolder holder)
      : directory_(std::move(directory)), lock_(std::move(lock)), holder_(std::move(holder)) {}

  std::string directory_;
  std::optional<FileLock> lock_;
  LockHolder holder_;
  Tick written_at_{};
};

/// Returns the recorded holder, or nullopt if there is none. That process may have been killed.
std::optional<LockHolder> read_holder(const std::string& directory);

Json encode_holder(const LockHolder& holder);
/// Returns an empty LockHolder if `document` is malformed.
LockHolder decode_holder(const Json& document);

/// Describes the calling process as having started `command` at `now`.
LockHolder current_process_holder(const std::string& command, Utc now);

/// Takes the hosting lock, which lets one process run the coordinator and so own its database and
/// sockets. Fails with Code::Unavailable if another process holds it.
Result<FileLock> acquire_hosting_lock(const std::string& directory);

}  // namespace skep::coordinator
