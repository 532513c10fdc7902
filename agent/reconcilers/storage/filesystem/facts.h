// Observes the devices on which the file systems are to be created.

#pragma once

#include <optional>
#include <span>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/result.h"

namespace skep::agent::filesystem {

struct Facts {
  /// The record of which disk Skep uses, or nullopt if none has been chosen yet.
  std::optional<Claim> claim;
  /// The file systems that must exist. Empty if the claimed disk is missing.
  std::vector<PlannedVolume> volumes;
  /// What each device in `volumes` holds now, in the same order.
  std::vector<DiskProbeResult> probed;
};

std::vector<Effect> probes();
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results);
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::filesystem
