// Limits on a cluster and its configuration.

#pragma once

#include <cstddef>
#include <cstdint>

#include "common/time.h"
#include "common/units.h"

namespace skep::coordinator {

/// The first member's host number in the overlay (10.78.0.11). Lower ones are left to Docker.
inline constexpr std::uint32_t kFirstOverlayHost = 11;
/// The distance from a member's overlay address to that of its node's network probe.
inline constexpr std::uint32_t kOverlayProbeOffset = 100;
/// Node numbers stay below this, because Docker assigns the addresses above the probes' range.
inline constexpr std::uint32_t kNodeNumberLimit = 80;
/// A skep.yaml with 64 nodes and every key has about 20 KiB and 1,500 values.
inline constexpr Bytes kMaxConfigSize = kib(256);
/// The protocol and the overlay's /24 allow more, but Galera is untested beyond a few dozen nodes.
inline constexpr std::size_t kMaxNodes = 64;
/// A certificate that expires within this time is due for renewal and raises a warning.
inline constexpr Duration kCertificateExpiryWarning{std::chrono::hours(24 * 30)};

}  // namespace skep::coordinator
