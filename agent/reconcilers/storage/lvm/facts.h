// Observes LVM through its JSON reports. Source: lvmreport(7).

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/result.h"

namespace skep::agent::lvm {

struct PhysicalVolume {
  std::string device;  // "/dev/vdb1"
  std::string group;   // Empty if it is in no group.
};

struct VolumeGroup {
  std::string name;
  std::vector<std::string> tags;
  Bytes size{};
};

struct LogicalVolume {
  std::string group;
  std::string name;
  bool active = false;  // The kernel has a device for it.
};

struct Facts {
  /// The record of which disk Skep uses, or nullopt if none has been chosen yet.
  std::optional<Claim> claim;
  std::string device;  // The claimed partition, such as "/dev/vdb1". Empty if the disk is missing.
  std::vector<PhysicalVolume> physical;
  std::vector<VolumeGroup> groups;
  std::vector<LogicalVolume> logical;
  DiskProbeResult partition;  // The contents of `device`.
};

std::vector<Effect> probes();
/// Returns the probes of LVM and the partition. There are none if the disk layout is `plain`, which
/// does not use LVM, so the tools may not be installed.
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results);

/// Fails with Code::Corrupt if the claim or a report is malformed.
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::lvm
