// Where the member's reconciler counts MariaDB's crashes. A restore resets the count.

#pragma once

#include <string_view>

namespace skep::agent::galera {

/// Stores Crashes. The counters are in /run so that a full system disk cannot prevent a start.
constexpr std::string_view kCrashesPath = "/run/skep/crashes";

}  // namespace skep::agent::galera
