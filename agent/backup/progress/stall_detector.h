// Tells processes that work from those that hang, by their CPU time and I/O. No limit on the total
// time could be right for both a megabyte and a terabyte.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/time.h"
#include "common/units.h"

namespace skep::backup {

/// What a process or thread has used since it started.
struct ProcessUsage {
  int pid = 0;
  int parent = 0;
  std::string name;
  char state = 'S';  // As in proc(5).
  Duration cpu{};
  Bytes io;  // Read and written, through system calls and on disks.
};

/// Parses the files `stat` and `io` of a directory in /proc. Returns nullopt if `stat` is
/// malformed.
std::optional<ProcessUsage> parse_process_usage(std::string_view stat, std::string_view io);

/// Even an idle program uses a little. Processes have stalled if together they have used neither
/// `cpu` nor `io` within `time`.
struct StallLimits {
  Duration time{};
  Duration cpu{};
  Bytes io;
};

class StallDetector {
 public:
  /// No outage explains a process that a signal has stopped, so that gets less time.
  static constexpr Duration kMaxStoppedTime{30'000};

  StallDetector(StallLimits limits, Tick now) : limits_(limits), progress_at_(now) {}

  /// Records progress that the counters do not show, or a wait that has its own limit.
  void note_progress(Tick now);

  /// Takes the current counters of all processes. Once they have stalled, returns a sentence that
  /// says how.
  std::optional<std::string> observe(const std::vector<ProcessUsage>& processes, Tick now);

 private:
  StallLimits limits_;
  Tick progress_at_;
  Duration cpu_{};  // These two were used since `progress_at_`.
  Bytes io_;
  std::optional<Tick> stopped_since_;
  std::map<int, ProcessUsage> previous_;
};

}  // namespace skep::backup
