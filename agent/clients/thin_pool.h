// The LVM thin pool in which Docker's devicemapper driver stores images and containers. Pure.

#pragma once

#include <cstdint>

#include "agent/effects/effect.h"
#include "protocol/report/health.h"

namespace skep::agent::thin_pool {

/// Docker needs this name, not the link under /dev/skep.
constexpr const char* kDevice = "/dev/mapper/skep-pool";
/// The unit in which the pool allocates data. Docker's manual recommends this size.
constexpr Bytes kChunkSize = kib(512);
/// Docker creates no container or layer while less of the data or metadata is free.
constexpr std::uint32_t kMinFreePercent = 5;

/// Docker's share of the disk is divided between the pool and the volume for logs and metadata.
constexpr Bytes pool_share(Bytes docker) {
  return {docker.count / 4 * 3};
}
constexpr Bytes volume_share(Bytes docker) {
  return {docker.count / 4};
}

struct Status {
  std::uint64_t transaction = 0;  // Docker raises it with each device that it creates or deletes.
  protocol::Volume data{};
  protocol::Volume metadata{};

  /// Docker takes over only a pool that has never been used.
  bool is_unused() const { return transaction == 0 && data.used.count == 0; }
};

/// Asks the kernel, which unlike LVM takes no lock and reads no disk.
RunTool probe_status(Duration timeout);
/// Fails if the pool does not exist, is not active or has failed.
Result<Status> read_status(const EffectResult& result);

/// Rounds up, as df does. `space` must come from read_status().
std::uint32_t used_percent(const protocol::Volume& space);

}  // namespace skep::agent::thin_pool
