// What stands on the devices that are to carry our file systems.

#pragma once

#include <optional>
#include <span>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/result.h"

namespace skep::agent::filesystem {

struct Facts {
  std::optional<Claim> claim;
  std::vector<PlannedVolume> volumes;  // none: the disk is not there
  std::vector<DiskProbeResult> probed;      // one for each volume
};

std::vector<Effect> probes();
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results);
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::filesystem
