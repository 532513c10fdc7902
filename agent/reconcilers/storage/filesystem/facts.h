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
  std::optional<Claim> claim;
  std::vector<PlannedVolume> volumes;   // Empty if the claimed disk is missing.
  std::vector<DiskProbeResult> probed;  // Parallel to `volumes`.
};

std::vector<Effect> probes();
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results);
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::filesystem
