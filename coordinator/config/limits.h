// Limits on a cluster and its configuration.

#pragma once

#include <cstddef>
#include <cstdint>

#include "common/time.h"
#include "common/units.h"

namespace skep::coordinator {

/// Of the first member in the overlay: 10.78.0.11.  The addresses below are the network's own.
inline constexpr std::uint32_t kFirstOverlayHost = 11;
/// So far above a member's address its node's probe has its own (agent/reconcilers/docker/network).
inline constexpr std::uint32_t kOverlayProbeOffset = 100;
/// Numbers of nodes are below this, whoever is on record; above the probes the engine draws
/// addresses of its own choice.
inline constexpr std::uint32_t kNodeNumberLimit = 80;
/// skep.yaml: 64 nodes with every key written out are 20 KiB and 1,500 values.
inline constexpr Bytes kMaxConfigSize = kib(256);
/// The wire carries 4,096 elements a container, the overlay's /24 some 240 members; nobody has
/// measured Galera beyond a few dozen.
inline constexpr std::size_t kMaxNodes = 64;
/// A certificate that expires within this time is due for renewal and raises a warning.
inline constexpr Duration kCertificateExpiryWarning{std::chrono::hours(24 * 30)};

}  // namespace skep::coordinator
