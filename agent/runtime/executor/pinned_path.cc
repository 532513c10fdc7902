#include "agent/runtime/executor/pinned_path.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "agent/clients/service_users.h"
#include "common/explanation.h"
#include "common/reasons/host.h"
#include "common/strings.h"

namespace skep::agent::executor {
namespace {

bool belongs_to_service(const struct stat& status) {
  return std::ranges::count(kServiceUsers, status.st_uid, &ServiceUser::id) > 0;
}

bool is_unsafe_link(const struct stat& status) {
  const bool hard_link = !S_ISDIR(status.st_mode) && status.st_nlink > 1;
  return S_ISLNK(status.st_mode) || (hard_link && !belongs_to_service(status));
}

Error unsafe_link_error(const std::string& path) {
  return {Code::Unavailable,
          path + " is a link, which the agent does not follow",
          Reason::UnsafePath,
          {.cause = "Neither Skep nor the service that owns the directory creates such a link.",
           .fix = {"Remove the link, and restore any file that it has replaced.",
                   "If no operator created it, replace the node and run `skep rotate all`."}}};
}

}  // namespace

Result<PinnedPath> PinnedPath::open(const std::string& path) {
  constexpr int kFlags = O_PATH | O_CLOEXEC;
  Descriptor current(::open(path.starts_with('/') ? "/" : ".", kFlags));
  std::string walked;
  bool untrusted = false;
  for (const std::string& name : split(path, '/')) {
    if (name.empty()) continue;
    walked += "/" + name;
    struct stat status {};
    const auto open_next = [&](int flags) {
      Descriptor file(::openat(current.get(), name.c_str(), flags));
      if (file.is_open() && ::fstat(file.get(), &status) != 0) file.close();
      untrusted = untrusted || belongs_to_service(status);
      return file;
    };
    Descriptor next = open_next(kFlags | O_NOFOLLOW);
    if (!untrusted && S_ISLNK(status.st_mode)) next = open_next(kFlags);
    if (!next.is_open()) {
      const int cause = errno;
      const bool missing = cause == ENOENT || cause == ENOTDIR;
      if (missing && !untrusted) return PinnedPath(path);
      return Error{missing ? Code::NotFound : Code::Unavailable,
                   path + ": " + std::strerror(cause)};
    }
    if (untrusted && is_unsafe_link(status)) return unsafe_link_error(walked);
    current = std::move(next);
  }
  return untrusted ? PinnedPath(path, std::move(current)) : PinnedPath(path);
}

Result<PinnedPath> PinnedPath::open_parent(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  if (slash == std::string::npos) return PinnedPath(path);
  auto parent = open(path.substr(0, slash));
  if (parent) parent->suffix_ = path.substr(slash);
  return parent;
}

std::string PinnedPath::alias() const {
  return is_pinned() ? "/proc/self/fd/" + std::to_string(descriptor_.get()) : original_;
}

}  // namespace skep::agent::executor
