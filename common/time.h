// Time types and clocks, with millisecond resolution.
//
// Tick is monotonic and includes suspended time (CLOCK_BOOTTIME). Use it for all deadlines. Utc is
// wall-clock time and can jump. Use it for display and for times that must survive a reboot.

#pragma once

#include <chrono>
#include <string>

namespace skep {

using Duration = std::chrono::milliseconds;

struct BootClock {
  using duration = Duration;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<BootClock>;
  static constexpr bool is_steady = true;
};

using Tick = BootClock::time_point;
using Utc = std::chrono::sys_time<Duration>;

/// The current time on both clocks. Pure code receives it as an argument.
struct Now {
  Tick tick;
  Utc utc;
};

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
