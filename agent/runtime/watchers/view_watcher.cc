#include "agent/runtime/watchers/view_watcher.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "common/log.h"

namespace skep::agent {
namespace {

/// More than the kernel queues on one socket.
constexpr int kMaxDatagramsPerIteration = 1'024;

/// Lets MariaDB, which runs as another user, send to the socket; the directory keeps others out.
/// That user owns the directory and can replace the socket with a link at any time, so the file is
/// checked and changed through one descriptor.
bool make_socket_writable(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  struct stat status {};
  if (!file.is_open() || ::fstat(file.get(), &status) != 0) return false;
  if (!S_ISSOCK(status.st_mode) || status.st_nlink != 1) {
    errno = ENOTSOCK;
    return false;
  }
  // fchmod() does not accept an O_PATH descriptor.
  return ::chmod(("/proc/self/fd/" + std::to_string(file.get())).c_str(), 0666) == 0;
}

}  // namespace

ViewWatcher::~ViewWatcher() {
  if (descriptor_.get() >= 0) ::unlink(path_.c_str());
}

void ViewWatcher::listen() {
  struct stat existing {};
  if (descriptor_.get() >= 0 && ::lstat(path_.c_str(), &existing) == 0 &&
      S_ISSOCK(existing.st_mode)) {
    return;
  }
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path_.size() >= sizeof address.sun_path) return;
  std::strcpy(address.sun_path, path_.c_str());
  Descriptor created(::socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  ::unlink(path_.c_str());
  if (created.get() < 0 ||
      ::bind(created.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      !make_socket_writable(path_)) {
    log::warn("view_watch_failed", {{"path", path_}, {"error", std::strerror(errno)}});
    return;
  }
  descriptor_ = std::move(created);
}

void ViewWatcher::take(std::vector<Event>& events) {
  bool received = false;
  char buffer[16];
  for (int i = 0; i < kMaxDatagramsPerIteration && descriptor_.get() >= 0; ++i) {
    if (::recv(descriptor_.get(), buffer, sizeof buffer, MSG_DONTWAIT) < 0) break;
    received = true;
  }
  if (received) events.emplace_back(ViewChanged{});
}

}  // namespace skep::agent
