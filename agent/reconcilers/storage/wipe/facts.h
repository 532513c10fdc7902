// Observes a data disk that is being wiped, and what still uses it.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/reconcilers/shared/disk_claim.h"

namespace skep::agent::wipe {

struct Facts {
  Claim claim;
  DiskProbeResult probed;
  std::optional<Disk> partition{};
  std::string fstab{};
  bool mounted = false;  // One of the volumes is mounted at its usual path.
};

std::vector<Effect> probes();
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results);
/// Returns nullopt unless the claim has `unwiped` and the disk is attached.
Result<std::optional<Facts>> read(const protocol::DiskSpec& spec,
                                  std::span<const EffectResult> results);

}  // namespace skep::agent::wipe
