// Manages the cgroups that let us kill all processes of a container at once.

#pragma once

#include <string>

#include "common/descriptor.h"
#include "common/result.h"

namespace skep::coordinator::local {

/// The cgroup v2 hierarchy. Paths are relative to its root, such as "skep-1a2b3c4d-11/run".
class CgroupTree {
 public:
  /// Opens the host's mount, or creates a detached mount on hosts that use cgroup v1. Fails with
  /// Code::Unavailable without kernel support or root privileges.
  static Result<CgroupTree> open();

  /// Creates the cgroup and its parents, with all available controllers enabled.
  Result<void> create(const std::string& path) const;
  /// Moves the calling process into the cgroup.
  Result<void> enter(const std::string& path) const;
  /// Kills all processes in and below the cgroup, if it exists, and waits for them to exit. Fails
  /// with Code::TimedOut if some remain.
  Result<void> kill(const std::string& path) const;
  /// Removes the cgroup and its descendants, which must contain no processes.
  Result<void> remove(const std::string& path) const;

  /// Mounts the hierarchy at `directory`. Call this in the mount namespace where open() was called.
  Result<void> mount_at(const std::string& directory) const;

 private:
  CgroupTree(Descriptor root, bool detached) : root_(std::move(root)), detached_(detached) {}
  bool is_populated(const std::string& path) const;

  Descriptor root_;
  bool detached_;  // Whether `root_` is our own detached mount.
};

}  // namespace skep::coordinator::local
