// Limits for child processes and retries.

#pragma once

#include <cstddef>

#include "common/time.h"
#include "common/units.h"

namespace skep {

/// The time between SIGTERM and SIGKILL. dpkg and mkfs need a few seconds to exit cleanly.
constexpr Duration kKillGracePeriod{10'000};

/// How often a child is checked for cancellation, timeouts and exit. Kernels before 5.3 have no
/// pidfd to wait on.
constexpr Duration kProcessPollInterval{100};

/// How long to keep reading after a child exits if a daemon that it started holds its pipes open.
constexpr Duration kPipeDrainTimeout{200};

/// The longest line of a child's output that is delivered in one piece. Longer ones are split.
constexpr Bytes kMaxLineLength = kib(64);

/// The bytes to read from one pipe before serving the others. Equals a Linux pipe's capacity.
constexpr std::size_t kMaxPipeRead = 64U << 10U;

/// The default bounds of Backoff.
constexpr Duration kInitialRetryDelay{500};
constexpr Duration kMaxRetryDelay{30'000};

}  // namespace skep
