// Reads the counters of a running process.

#pragma once

#include <optional>
#include <string>

#include "agent/backup/progress/stall_detector.h"

namespace skep::backup {

/// `entry` is a name in /proc, such as a process ID or "self". Returns nullopt if it is gone.
std::optional<ProcessUsage> read_process_usage(const std::string& entry);

}  // namespace skep::backup
