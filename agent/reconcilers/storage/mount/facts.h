// What is mounted, what fstab says, and what stands where we want to mount.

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

using Names = std::optional<std::vector<std::string>>;  // nothing: no such folder

struct Facts {
  std::optional<Claim> claim;
  std::string device;  // the claimed disk's node; empty: it is not there
  std::string fstab;
  std::vector<Mounted> mounted;
  std::set<std::string> nodes;  // names in /dev
  Names docker;                 // what stands in the folders
  Names mysql;
  Names whole_disk;
  bool docker_running = false;
};

struct Paths {
  std::string docker;
  std::string mysql;
};

std::vector<Effect> probes(const Paths& paths);
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::mount
