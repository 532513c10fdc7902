#include "coordinator/providers/local/process.h"

#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "common/descriptor.h"
#include "common/files.h"
#include "common/strings.h"
#include "coordinator/providers/local/tool.h"

namespace skep::coordinator::local {
namespace {

/// Returns "" if the process has exited, even during the read (ESRCH).
std::string proc_file(int process, const char* name) {
  auto text = read_file("/proc/" + std::to_string(process) + "/" + name);
  return text && *text ? std::move(**text) : std::string{};
}

std::vector<int> all_processes() {
  std::vector<int> processes;
  auto names = list_directory("/proc");
  if (!names || !*names) return processes;
  for (const std::string& name : **names) {
    int process = 0;
    if (parse_integer_into(name, process)) processes.push_back(process);
  }
  return processes;
}

int parent_process(int process) {
  const std::string stat = proc_file(process, "stat");
  // The format is "pid (name) state ppid". The name may itself contain parentheses.
  const auto bracket = stat.rfind(") ");
  if (bracket == std::string::npos || bracket + 4 >= stat.size()) return 0;
  return parse_leading_integer<int>(stat.substr(bracket + 4)).value_or(0);
}

}  // namespace

std::vector<std::string> process_argv(int process) {
  const std::string text = proc_file(process, "cmdline");
  std::vector<std::string> argv;
  for (std::size_t at = 0; at < text.size();) {
    const auto end = std::min(text.find('\0', at), text.size());
    argv.push_back(text.substr(at, end - at));
    at = end + 1;
  }
  return argv;
}

std::optional<int> find_process(const ArgvMatcher& matches) {
  for (const int process : all_processes()) {
    if (matches(process_argv(process))) return process;
  }
  return std::nullopt;
}

std::vector<int> child_processes(int process) {
  std::vector<int> children;
  for (const int other : all_processes()) {
    if (parent_process(other) == process) children.push_back(other);
  }
  return children;
}

Result<void> kill_all(const ArgvMatcher& matches) {
  const bool gone = poll_until(kStopTimeout, [&] {
    const auto process = find_process(matches);
    if (!process) return true;
    // The PID may have been reused, so pin the process with a pidfd and then match it again.
    const Descriptor pidfd(static_cast<int>(::syscall(SYS_pidfd_open, *process, 0)));
    if (pidfd.is_open() && matches(process_argv(*process))) {
      ::syscall(SYS_pidfd_send_signal, pidfd.get(), SIGKILL, nullptr, 0);
    }
    return false;
  });
  if (!gone) return Error{Code::TimedOut, "timed out waiting for a killed process to exit"};
  return {};
}

void wait_until_reaped(const std::vector<int>& processes, Duration timeout) {
  poll_until(timeout, [&] {
    return std::ranges::none_of(processes, [](int process) {
      return ::kill(process, 0) == 0 && process_argv(process).empty();
    });
  });
}

}  // namespace skep::coordinator::local
