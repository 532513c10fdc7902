// Runs child processes with timeouts and bounded output, without a shell.

#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/limits.h"
#include "common/result.h"
#include "common/time.h"
#include "common/units.h"

namespace skep {

struct Command {
  std::vector<std::string> argv;  // argv[0] is looked up in PATH.
  /// The data for the child's stdin.
  std::string input;
  /// Added to the inherited environment, or else to one with only PATH and LC_ALL=C.
  std::map<std::string, std::string> environment;
  bool inherit_environment = false;
  Duration timeout{60'000};
  Duration idle_timeout{0};   // The longest time without output, or 0 for no limit.
  Bytes max_output = mib(1);  // For each stream. The middle of longer output is dropped.
  /// Called for each line of stdout and stderr as it arrives.
  std::function<void(std::string_view line)> on_line;
  const std::atomic<bool>* cancel = nullptr;  // Setting this has the effect of a timeout.
  Duration kill_grace_period = kKillGracePeriod;
  /// Starts a new session, so that the child does not inherit this process's CPU share (see
  /// autogroups in sched(7)).
  bool new_session = false;
  int input_descriptor = -1;  // An open file that is the child's stdin if `input` is empty.
  /// Called with all of stdout, unchanged, as it arrives.
  std::function<void(std::string_view bytes)> on_output{};
};

struct ProcessResult {
  int status = 0;  // The exit status, or 128 plus the number of the fatal signal.
  std::string out;
  std::string err;
};

/// Runs the command in its own process group and waits for it. A nonzero exit status is not an
/// error. Fails with Code::NotFound if the program does not exist. On a timeout or cancellation,
/// terminates the whole group and fails with Code::TimedOut, quoting the last line of output.
Result<ProcessResult> run(const Command& command);

/// Replaces the current process. Returns only on failure.
Error exec(const std::vector<std::string>& argv);

/// Starts a program in a new session, so that it outlives the caller, and appends its output to
/// `log_path`. Returns its process id.
Result<int> start_detached(const std::vector<std::string>& argv, const std::string& log_path);

}  // namespace skep
