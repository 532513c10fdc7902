// Keeps the agent, which is root, from following a link that MariaDB or Consul has planted.
//
// Checking a path before using it would leave time for a swap, and older kernels lack openat2().
// So the path is opened one component at a time, and is then used through /proc/self/fd.

#pragma once

#include <string>
#include <utility>

#include "common/descriptor.h"
#include "common/result.h"

namespace skep::agent::executor {

class PinnedPath {
 public:
  /// Pins `path` if a service user (service_users.h) owns any of its components. From that one on,
  /// a missing component gives Code::NotFound, and a symbolic link or a hard link to somebody
  /// else's file gives Reason::UnsafePath. Any other path is left as it is, and need not exist.
  static Result<PinnedPath> open(const std::string& path);

  /// The same for the directory of `path`. The result is safe only for calls that do not follow
  /// the last component, such as rename(), unlink() and mkdir().
  static Result<PinnedPath> open_parent(const std::string& path);

  bool is_pinned() const { return descriptor_.is_open(); }

  /// Returns the path for system calls. It is valid as long as this object exists.
  std::string get() const { return alias() + suffix_; }

  /// Returns `result` with the original path in its error message.
  template <typename T>
  Result<T> translate(Result<T> result) const {
    if (result) return result;
    Error error = std::move(result).error();
    if (const auto at = error.message.find(alias()); at != std::string::npos)
      error.message.replace(at, alias().size(), original_);
    return error;
  }

 private:
  explicit PinnedPath(std::string original, Descriptor descriptor = {})
      : original_(std::move(original)), descriptor_(std::move(descriptor)) {}
  std::string alias() const;

  std::string original_;
  Descriptor descriptor_;
  std::string suffix_;  // "/NAME" after open_parent().
};

}  // namespace skep::agent::executor
