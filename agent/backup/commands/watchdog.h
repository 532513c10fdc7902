// Ends a command of skep-backup that makes no progress, wherever it is blocked.

#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <thread>

#include "agent/backup/progress/stall_detector.h"

namespace skep::backup {

/// Watches the CPU time and I/O of this process and its children from a thread of its own. That
/// covers each of their waits, also those for Docker, for the member and for a disk.
class Watchdog {
 public:
  /// The time allows for flushing a large page cache, and for the replay to notice a stall
  /// first, after which it tries again. An idle MariaDB server uses less than the other two.
  static constexpr StallLimits kLimits{
      .time = std::chrono::minutes(6), .cpu = std::chrono::seconds(6), .io = mib(4)};

  struct Options {
    StallLimits limits = kLimits;
    Duration interval{5'000};
    bool has_containers = false;  // The programs in the scratch containers are this command's.
    /// How long CPU time and I/O are enough, without a call of note_progress().
    std::optional<Duration> max_unreported{};
    std::function<void()> on_alive = [] {};  // Called after each interval without a stall.
    /// Called once, with a sentence that says what was seen. It should end the process.
    std::function<void(const std::string& evidence)> on_stall;
  };

  explicit Watchdog(Options options);

  /// Reports progress, or a wait that has a limit of its own. Thread-safe.
  void note_progress() { has_progress_ = true; }

 private:
  void watch(const std::stop_token& stop);

  Options options_;
  std::atomic<bool> has_progress_ = false;
  std::jthread thread_;  // Last, so that it is joined first.
};

/// Prints the error Reason::BackupJobStalled as a command's last line, and ends the process. That
/// also ends its containers and its restic. `activity` is a phase, such as "downloading".
[[noreturn]] void exit_as_stalled(const std::string& activity, const std::string& evidence);

}  // namespace skep::backup
