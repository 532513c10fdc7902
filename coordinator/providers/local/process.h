// Processes of this computer, known by their whole argument vector and never by a number alone.

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/result.h"
#include "common/time.h"

namespace skep::coordinator::local {

using ArgvMatcher = std::function<bool(const std::vector<std::string>& argv)>;

/// The lowest process id whose arguments are it.  Nothing where none runs.
std::optional<int> find_process(const ArgvMatcher& matches);

/// Of a process, from /proc; empty once it has ended.
std::vector<std::string> process_argv(int process);

/// Its children, in the order of their ids.
std::vector<int> child_processes(int process);

/// SIGKILL to every process that is it, through a descriptor that cannot come to mean another one;
/// comes back when all are gone.  Code::TimedOut.
Result<void> kill_all(const ArgvMatcher& matches);

/// Comes back when these ids are free, or at the limit: a dead process stays in the table until its
/// parent, or process 1 for it, has taken note.
void wait_until_reaped(const std::vector<int>& processes, Duration timeout);

}  // namespace skep::coordinator::local
