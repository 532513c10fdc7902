// Limits on a cluster and its configuration.

#pragma once

#include <cstddef>
#include <cstdint>

#include "common/time.h"
#include "common/units.h"

namespace skep::coordinator {

/// The host part of the first MariaDB container's address in Docker's overlay network, as in
/// 10.78.0.11. Lower addresses are left to Docker.
inline constexpr std::uint32_t kFirstOverlayHost = 11;
/// Docker assigns addresses to applications from the last quarter of the overlay subnet. In a /24,
/// that begins just above the probe containers, whose addresses are MariaDB's plus 100.
inline constexpr int kLongestOverlayPrefix = 24;
/// The exclusive upper bound on node numbers, which determine both addresses of a node. Docker
/// assigns the addresses above the probes' range itself.
inline constexpr std::uint32_t kNodeNumberLimit = 80;
/// The largest skep.yaml that is accepted. One with 64 nodes and every key has about 20 KiB.
inline constexpr Bytes kMaxConfigSize = kib(256);
/// The most nodes that a cluster may have.
/// The protocol and the overlay's /24 allow more, but Galera is untested beyond a few dozen nodes.
inline constexpr std::size_t kMaxNodes = 64;
/// A host name of 63 characters must also hold the suffix of a replacement, such as "-gen999".
inline constexpr std::size_t kMaxNodeNameLength = 56;

}  // namespace skep::coordinator
