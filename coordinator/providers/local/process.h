// Finds and kills processes by their arguments, which unlike a stored PID cannot go stale.

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/result.h"
#include "common/time.h"

namespace skep::coordinator::local {

using ArgvMatcher = std::function<bool(const std::vector<std::string>& argv)>;

/// Returns the PID of the first matching process, or nullopt if there is none.
std::optional<int> find_process(const ArgvMatcher& matches);

/// Returns the arguments of a process, or an empty vector if it has exited.
std::vector<std::string> process_argv(int process);

/// Returns the PIDs of a process's direct children.
std::vector<int> child_processes(int process);

/// Sends SIGKILL to every matching process and waits until all have exited. Safe against PID reuse.
/// Fails with Code::TimedOut if one remains.
Result<void> kill_all(const ArgvMatcher& matches);

/// Waits until none of `processes` is a zombie, or until `timeout`.
void wait_until_reaped(const std::vector<int>& processes, Duration timeout);

}  // namespace skep::coordinator::local
