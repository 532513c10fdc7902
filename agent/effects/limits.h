// Limits that apply both where effects are requested and where they are executed.

#pragma once

#include <cstddef>

#include "common/time.h"

namespace skep::agent {

/// A quick look ends within this; what may take longer goes to the long lane.
inline constexpr Duration kQuickLaneTimeout{10'000};
/// One report a room and second of what a running tool prints.
inline constexpr Duration kProgressInterval{1'000};
/// Words and tool lines in a report: a screen's width and its second line.
inline constexpr std::size_t kMaxReportTextBytes = 1'000;

}  // namespace skep::agent
