// Observes what Docker has stored with its storage driver, and the thin pool of devicemapper.

#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/thin_pool.h"
#include "agent/reconcilers/shared/disk_claim.h"

namespace skep::agent::driver {

struct Facts {
  Claim claim;
  bool has_images = false;  // Docker has layers that only the claim's driver can read.

  // Only if the claim has a thin pool.
  /// Docker has recorded the device of which all others in the pool are snapshots.
  bool has_base_device = false;
  std::map<std::string, std::string> volumes{};  // "linear" or "thin-pool", by logical volume.
  Bytes unallocated{};                           // In the volume group.
  std::optional<thin_pool::Status> pool{};       // Unset unless the pool is active and works.
};

/// Returns the driver that the claimed disk is used with. The result is never Automatic.
protocol::StorageDriver driver_in_use(const Claim& claim);
/// Returns whether the spec names another driver than that.
bool asks_for_switch(const Claim& claim, const protocol::DiskSpec& spec);

std::vector<Effect> probes();
std::vector<Effect> follow_up_probes(const protocol::DiskSpec& spec,
                                     std::span<const EffectResult> results);
/// Returns nullopt if there is neither a pool nor a change of the driver. Fails with
/// Reason::VolumeNotMounted if Docker's volume, which would then look empty, is not mounted.
Result<std::optional<Facts>> read(std::span<const EffectResult> results);

}  // namespace skep::agent::driver
