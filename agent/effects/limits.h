// Limits that apply both where effects are requested and where they are executed.

#pragma once

#include <cstddef>

#include "common/time.h"

namespace skep::agent {

/// The longest timeout of an effect on the quick worker thread. Slower effects use Lane::Long.
inline constexpr Duration kQuickLaneTimeout{10'000};
/// The minimum time between two progress reports of a running effect.
inline constexpr Duration kProgressInterval{1'000};
/// The length to which messages and output lines are truncated in reports.
inline constexpr std::size_t kMaxReportTextBytes = 1'000;

}  // namespace skep::agent
