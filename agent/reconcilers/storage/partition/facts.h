// Observes the machine's disks, the disk claim and the claimed disk's partition table.
//
// The claim is the file that records which disk Skep uses (shared/disk_claim.h).

#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "agent/reconcilers/shared/partition_table.h"
#include "common/result.h"

namespace skep::agent::partition {

struct Facts {
  std::optional<Claim> claim;
  std::vector<Disk> disks;
  bool mounted = false;  // The claimed disk is missing, but its volumes are still mounted.
  /// What was found on the claimed disk if it is attached, or else on each candidate disk.
  std::vector<DiskProbeResult> probed;
  std::optional<Table> table;   // The claimed disk's table.
  std::set<std::string> nodes;  // The entries of /dev.
  /// sfdisk predates its rewrite in util-linux 2.26. Probed only until the partition exists.
  bool old_sfdisk = false;
};

std::vector<Effect> probes();
/// `path` is DiskSpec::device.
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results,
                                     const std::string& path);

/// Fails if a probe failed, or with Code::Corrupt if the claim is malformed.
Result<Facts> read(std::span<const EffectResult> results);

/// Returns whether the disk is eligible and has no signature or partition, so is worth probing.
bool may_be_empty(const Disk& disk);

/// Returns whether `path`, which is DiskSpec::device, allows the disk. An empty path allows any.
inline bool is_allowed(const Disk& disk, const std::string& path) {
  return path.empty() || disk.has_path(path);
}

}  // namespace skep::agent::partition
