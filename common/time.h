// Time types and clocks, with millisecond resolution.

#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace skep {

/// A length of time in milliseconds: Duration{2'000} is two seconds.
using Duration = std::chrono::milliseconds;

/// The std::chrono clock type of Tick. It stands for CLOCK_BOOTTIME, which SystemClock reads.
struct BootClock {
  using duration = Duration;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<BootClock>;
  static constexpr bool is_steady = true;
};

/// A point in time, measured since this machine booted and including suspended time. It never goes
/// backward, so use it for all deadlines. It is meaningless on another machine or after a reboot.
using Tick = BootClock::time_point;
/// A point in wall-clock time, which can jump. Use it for display and for times that must survive
/// a reboot.
using Utc = std::chrono::sys_time<Duration>;

/// The current moment, read from both clocks. Code that makes decisions receives it as an argument
/// instead of reading a clock, so that tests can control time.
struct Now {
  Tick tick;
  Utc utc;
};

/// Returns the earlier of two deadlines, each of which may be unset.
inline std::optional<Tick> earliest(std::optional<Tick> a, std::optional<Tick> b) {
  return !a || (b && *b < *a) ? b : a;
}

/// Returns a timestamp such as "2026-11-23T02:17:27Z".
std::string format_rfc3339(Utc utc);

/// Returns M:SS, or H:MM:SS from one hour on: "0:09", "2:51", "1:02:07".
std::string format_duration(Duration duration);

class Clock {
 public:
  virtual ~Clock() = default;
  virtual Now now() const = 0;
};

/// Reads the operating system's clocks.
class SystemClock : public Clock {
 public:
  Now now() const override;
};

}  // namespace skep
