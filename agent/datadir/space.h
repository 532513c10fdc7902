// Decides whether a volume can keep a member's old data next to a new copy.

#pragma once

#include <cstdint>
#include <string>

#include "common/units.h"

namespace skep::agent::datadir {

struct Space {
  /// The share of the volume that must remain free after the SST. Below it, health checks warn.
  static constexpr std::uint64_t kReservePercent = 15;

  Bytes data;
  Bytes volume;
  Bytes available;

  Bytes needed() const { return Bytes{data.count + volume.count / 100 * kReservePercent}; }
  bool fits_second_copy() const { return available >= needed(); }
};

/// Returns "120 MiB free, 450 MiB needed".
inline std::string describe_space(const Space& space) {
  return std::to_string(space.available.count >> 20U) + " MiB free, " +
         std::to_string(space.needed().count >> 20U) + " MiB needed";
}

}  // namespace skep::agent::datadir
