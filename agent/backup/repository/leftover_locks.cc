#include "agent/backup/repository/leftover_locks.h"

#include <fcntl.h>
#include <sys/file.h>

#include <cstdlib>

#include "agent/backup/repository/restic_calls.h"
#include "common/descriptor.h"
#include "common/files.h"

namespace skep::backup {
namespace {

constexpr const char* kLockMarkerPrefix = "lock-marker.";

}  // namespace

Result<void> with_lock_marker(const ResticSetup& setup,
                              const std::function<Result<void>()>& command) {
  if (setup.cache.empty()) return command();
  std::string path = setup.cache + "/" + kLockMarkerPrefix + "XXXXXX";
  const Descriptor marker(::mkostemp(path.data(), O_CLOEXEC));
  if (!marker.is_open()) return command();
  ::flock(marker.get(), LOCK_EX | LOCK_NB);
  auto result = command();
  if (result) ::unlink(path.c_str());
  return result;
}

void remove_leftover_locks(const ResticSetup& setup) {
  const auto names = list_directory(setup.cache);
  if (!names || !*names) return;
  std::string last;  // One marker is enough, however long the repository keeps failing.
  for (const std::string& name : **names) {
    if (!name.starts_with(kLockMarkerPrefix)) continue;
    const std::string path = setup.cache + "/" + name;
    const Descriptor marker(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
    if (!marker.is_open() || ::flock(marker.get(), LOCK_EX | LOCK_NB) != 0) continue;
    if (!last.empty()) ::unlink(last.c_str());
    last = path;
  }
  if (!last.empty() && run_restic(setup, {"unlock"})) ::unlink(last.c_str());
}

}  // namespace skep::backup
