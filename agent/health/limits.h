// Limits shared by the health checks and their users.

#pragma once

#include <cstdint>

#include "common/time.h"
#include "common/units.h"

namespace skep::agent {

/// A health sample is sent so often; silent for twice that is suspect, three times is lost.
inline constexpr Duration kHeartbeatInterval{2'000};
/// Roles change with elections, which take seconds themselves.
inline constexpr Duration kConsulProbeInterval{10'000};
inline constexpr Duration kDockerProbeInterval{30'000};
/// Lines answered to one LogWanted, and the bytes they may have: a message is
/// 1 MiB at most (protocol/limits.h), and a line may need an escape or two.
inline constexpr std::uint32_t kMaxLogTailLines = 1'000;
inline constexpr Bytes kMaxLogTailBytes = kib(512);
/// One of them; the rest of a longer line is left out.
inline constexpr Bytes kMaxLogTailLineBytes = kib(4);

}  // namespace skep::agent
