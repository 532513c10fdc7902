// Limits shared by several commands.

#pragma once

#include <cstddef>

#include "common/time.h"

namespace skep::coordinator {

/// `status --watch` draws anew no more often: ages are told in seconds.
inline constexpr Duration kWatchInterval{1'000};
/// Lines of `logs` and `events` where nobody says how many.
inline constexpr std::size_t kDefaultLineCount = 200;

}  // namespace skep::coordinator
