// Limits shared by several commands.

#pragma once

#include <cstddef>

#include "common/time.h"

namespace skep::coordinator {

/// How often `status --watch` redraws. It shows ages in whole seconds.
inline constexpr Duration kWatchInterval{1'000};
/// The default of -n for `logs` and `events`.
inline constexpr std::size_t kDefaultLineCount = 200;

}  // namespace skep::coordinator
