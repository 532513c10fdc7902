// Limits shared by the health checks and their users.

#pragma once

#include <cstdint>

#include "common/time.h"
#include "common/units.h"

namespace skep::agent {

/// The time between health samples. A node is suspect after two intervals without one, and lost
/// after three.
inline constexpr Duration kHeartbeatInterval{2'000};
/// How often the node's roles in Consul and in the swarm are read. Roles change only through
/// elections, which take seconds anyway.
inline constexpr Duration kConsulProbeInterval{10'000};
inline constexpr Duration kDockerProbeInterval{30'000};
/// Replaces both intervals while the node's role differs from its spec.
inline constexpr Duration kRoleChangeProbeInterval{2'000};
/// How long a probe fails or hangs before health samples say so.
inline constexpr Duration kFailingProbeDelay{30'000};
/// Limits on the response to one log request. It has to fit in a 1 MiB message after escaping.
inline constexpr std::uint32_t kMaxLogTailLines = 1'000;
inline constexpr Bytes kMaxLogTailBytes = kib(512);
/// The length to which each line of a requested log is truncated.
inline constexpr Bytes kMaxLogTailLineBytes = kib(4);

}  // namespace skep::agent
