#include "agent/backup/repository/locks.h"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <thread>

#include "agent/backup/repository/leftover_locks.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/repository/restic_calls.h"
#include "agent/backup/restic/errors.h"
#include "common/descriptor.h"
#include "common/json.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr Duration kRepositoryLockTimeout{30'000};
constexpr Duration kNodeLockRetryInterval{50};
constexpr Duration kRepositoryLockRetryInterval{3'000};

/// restic renews a lock every 5 minutes, and Skep stops a restic whose requests keep failing.
/// Other programs' locks are left to restic, which waits 30 minutes.
constexpr Duration kAbandonedLockAge = std::chrono::minutes(7);

Result<Descriptor> lock_this_node(const ResticSetup& setup, LockMode mode, Tick deadline) {
  if (setup.cache.empty()) return Descriptor();
  Descriptor directory(::open(setup.cache.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!directory.is_open()) return errno_error(setup.cache);
  while (::flock(directory.get(), (mode == LockMode::Shared ? LOCK_SH : LOCK_EX) | LOCK_NB) != 0) {
    if (SystemClock().now().tick >= deadline) {
      return repository_error(Reason::RepositoryLocked, {"another job on this node is using it"});
    }
    std::this_thread::sleep_for(kNodeLockRetryInterval);
  }
  return directory;
}

bool is_abandoned_lock(const ResticSetup& setup, const std::string& id) {
  const auto lock = parse_json(run_restic(setup, {"cat", "lock", id, "--no-lock"}).value_or(""));
  if (!lock || !setup.user || json_int(*lock, "uid") != *setup.user) return false;
  // A backup holds a shared lock, which it cannot renew during an outage.
  const bool exclusive = json_at(*lock, "exclusive") == true;
  const Duration age = kAbandonedLockAge + (exclusive ? Duration{} : kLongOutageLimit);
  // Skep's restic writes times in UTC, so they compare as text.
  return json_string(*lock, "time") < format_rfc3339(SystemClock().now().utc - age);
}

/// `unlock` removes the locks of this node's dead processes. Those of a dead node can only be
/// removed all at once.
Result<void> remove_stale_locks(const ResticSetup& setup) {
  RETURN_IF_ERROR(run_restic(setup, {"unlock"}));
  const auto list = [&] {
    auto ids = split_lines(run_restic(setup, {"list", "locks", "--no-lock"}).value_or(""));
    std::ranges::sort(ids);
    return ids;
  };
  const auto ids = list();
  const auto abandoned = [&](const std::string& id) { return is_abandoned_lock(setup, id); };
  if (ids.empty() || !std::ranges::all_of(ids, abandoned) || list() != ids) return {};
  const auto removed = run_restic(setup, {"unlock", "--remove-all"});
  return removed ? Result<void>{} : removed.error();
}

bool is_lock_conflict(const Result<void>& result) {
  return !result && result.error().reason == Reason::RepositoryLocked;
}

}  // namespace

Result<void> with_repository_lock(const ResticSetup& setup, LockMode mode,
                                  const std::function<Result<void>()>& command) {
  const Tick deadline = SystemClock().now().tick + kRepositoryLockTimeout;
  for (bool first = true;; first = false) {
    ASSIGN_OR_RETURN(auto turn, lock_this_node(setup, mode, deadline));
    auto result = with_lock_marker(setup, command);
    if (first && is_lock_conflict(result)) {
      result = remove_stale_locks(setup);
      if (result) result = with_lock_marker(setup, command);
    }
    if (!is_lock_conflict(result) || SystemClock().now().tick >= deadline) return result;
    turn.close();
    std::this_thread::sleep_for(kRepositoryLockRetryInterval);
  }
}

}  // namespace skep::backup
