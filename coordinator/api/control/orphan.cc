#include "coordinator/api/control/orphan.h"

#include <signal.h>

#include <string>

#include "common/files.h"
#include "coordinator/api/control/limits.h"

namespace skep::coordinator {
namespace {

/// Returns field 4 of /proc/PID/stat, or 0 if there is no such process. Field 2, the name, may
/// contain spaces and parentheses.
int parent_pid(int pid) {
  const auto text = read_file("/proc/" + std::to_string(pid) + "/stat", kMaxControlRequestSize);
  if (!text || !*text) return 0;
  const auto name_end = (*text)->rfind(')');
  if (name_end == std::string::npos || name_end + 4 >= (*text)->size()) return 0;
  return std::atoi((*text)->c_str() + name_end + 4);
}

std::string process_name(int pid) {
  const auto text = read_file("/proc/" + std::to_string(pid) + "/comm", kMaxControlRequestSize);
  return text && *text ? **text : std::string{};
}

/// Returns true if the parent of `pid` is init or a systemd user manager.
bool is_reparented(int pid) {
  const int parent = parent_pid(pid);
  return parent == 1 || (parent > 1 && process_name(parent) == "systemd\n");
}

}  // namespace

bool is_orphan_of_same_command(const LockHolder& holder, const LockHolder& self) {
  return holder.pid > 1 && holder.host == self.host && holder.user == self.user &&
         holder.command == self.command && process_name(holder.pid) == process_name(self.pid) &&
         is_reparented(holder.pid);
}

void terminate_orphan(const LockHolder& holder) {
  // It does not matter if the process has already exited.
  [[maybe_unused]] const int result = ::kill(holder.pid, SIGTERM);
}

}  // namespace skep::coordinator
