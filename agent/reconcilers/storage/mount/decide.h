// Decides the next step in mounting both volumes and adding them to /etc/fstab.

#pragma once

#include <string>
#include <vector>

#include "agent/reconcilers/reconciler.h"
#include "agent/reconcilers/storage/mount/facts.h"

namespace skep::agent::mount {

/// A mount that must exist.
struct MountPoint {
  std::string name;    // "docker", "mysql", "disk"
  std::string device;  // The source argument of mount(8).
  std::string target;
  std::string type;                 // "btrfs", "xfs", or "none" for a bind mount.
  std::string uuid;                 // The file system's UUID.
  std::string root;                 // As in mountinfo, such as "/" or "/docker".
  std::string options;              // The options for mount(8).
  std::string fstab;                // The fstab line. Empty if only the agent mounts it.
  const Names* contents = nullptr;  // The entries of `target`. Points into Facts.
};

/// Returns the mounts in the order in which they are made. Requires `facts.claim`.
std::vector<MountPoint> mount_points(const Facts& facts, const Paths& paths);

/// Returns whether the volume of `point`, and not something else, is mounted at its target.
bool is_mounted(const Facts& facts, const MountPoint& point);

/// Refuses with Reason::MountPointInUse if something else is mounted at the target of `point`.
Result<void> check_not_in_use(const Facts& facts, const MountPoint& point);

/// Refuses if another mount or fstab line uses a mount point, if mounting would hide files, or if a
/// Docker daemon that predates Skep is running.
Result<Decision> decide(const Facts& facts, const Paths& paths);

}  // namespace skep::agent::mount
