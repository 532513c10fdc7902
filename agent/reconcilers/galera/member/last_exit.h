// Explains why the member has exited, and delays its restart after repeated crashes.

#pragma once

#include <optional>
#include <string>

#include "agent/reconcilers/galera/member/decide.h"

namespace skep::agent::galera {

/// Returns whether the start program exited because it rejected the data or the token.
bool start_was_refused(const Facts& facts);

/// Returns the log line that best explains an exit. mariadbd's last error is always "Aborting", so
/// the error before it is used.
std::string last_error(const Facts& facts);

/// Describes why the container is not running. Docker reports death by signal N as 128 + N.
std::string describe_exit(const docker::Container& member);

/// Returns the error with which the stopped member's files keep it from starting, or "". That takes
/// several failures in a row, and a log to which no client can have written.
std::string find_damage(const Facts& facts);

/// Counts the last crash, then waits out the backoff. A bootstrap is not delayed, because the
/// entire cluster is waiting for it, unless the image is wrong and a retry cannot help.
std::optional<Decision> back_off_after_crash(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::galera
