#include "coordinator/providers/local/tool.h"

#include <poll.h>

#include <optional>

#include "common/processes.h"
#include "common/time.h"

namespace skep::coordinator::local {
namespace {

/// ip, losetup, ssh-keygen and qemu-img take tens of milliseconds on an idle machine.
constexpr Duration kToolTimeout{10'000};
/// For changes without a notification, such as a port opening or a loop device being released.
constexpr Duration kPollInterval{20};
/// Long enough for another command to finish creating or stopping a machine.
constexpr Duration kLockTimeout{60'000};

std::string last_output_line(const ProcessResult& result) {
  std::string text = result.err.empty() ? result.out : result.err;
  while (!text.empty() && text.back() == '\n') text.pop_back();
  return text.substr(text.rfind('\n') == std::string::npos ? 0 : text.rfind('\n') + 1);
}

}  // namespace

Result<std::string> run_tool(const std::vector<std::string>& argv) {
  ASSIGN_OR_RETURN(auto result, run({.argv = argv, .timeout = kToolTimeout}));
  if (result.status == 0) return std::move(result.out);
  std::string line;
  for (const auto& word : argv) line += (line.empty() ? "" : " ") + word;
  return Error{Code::Unavailable, line + ": " + last_output_line(result) + " (exit " +
                                      std::to_string(result.status) + ")"};
}

bool tool_succeeds(const std::vector<std::string>& argv) {
  return run_tool(argv).has_value();
}

bool poll_until(Duration timeout, const std::function<bool()>& condition) {
  const SystemClock clock;
  const Tick end = clock.now().tick + timeout;
  for (;;) {
    if (condition()) return true;
    if (clock.now().tick >= end) return false;
    ::poll(nullptr, 0, static_cast<int>(kPollInterval.count()));
  }
}

Result<FileLock> wait_for_lock(const std::string& path) {
  std::optional<FileLock> held;
  Error last;
  poll_until(kLockTimeout, [&] {
    auto lock = FileLock::try_acquire(path);
    if (lock) {
      held.emplace(std::move(*lock));
    } else {
      last = std::move(lock).error();
    }
    return held.has_value() || last.code != Code::Unavailable;
  });
  if (!held) return last;
  return std::move(*held);
}

}  // namespace skep::coordinator::local
