// Observes the current mounts, /etc/fstab and the contents of the mount points.

#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/mountinfo.h"
#include "common/result.h"

namespace skep::agent::mount {

/// A mount and the identity of its file system. The kernel may report `source` under an alias.
struct Mounted : MountEntry {
  std::string uuid;  ///< Empty if it cannot be determined.
};

/// The entries of a directory, or nullopt if it does not exist.
using Names = std::optional<std::vector<std::string>>;

struct Facts {
  /// The record of which disk Skep uses, or nullopt if none has been chosen yet.
  std::optional<Claim> claim;
  std::string device;  // The claimed disk's device node. Empty if the disk is missing.
  std::string fstab;
  std::vector<Mounted> mounted;
  std::set<std::string> nodes;  // The entries of /dev.
  /// The entries of the mount points Paths::docker, Paths::mysql and kWholeDiskPath.
  Names docker;
  Names mysql;
  Names whole_disk;
  bool docker_running = false;
  std::vector<std::string> unlabeled;  // New mounts that have no SELinux label.
};

/// The mount points for Docker's data and MariaDB's data.
struct Paths {
  std::string docker;
  std::string mysql;
  bool autodefrag = false;  // Whether `docker` gets this option of btrfs, in layout `lvm`.
};

std::vector<Effect> probes(const Paths& paths);
/// Reads the labels of the mount points if SELinux is enabled, until they have been set up.
std::vector<Effect> follow_up_probes(const Paths& paths, std::span<const EffectResult> results);
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::mount
