// Trend: how a node's counters and volumes went in the last minutes.  Pure; takes every sample,
// keeps few.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "common/time.h"
#include "protocol/messages.h"

namespace skep::coordinator {

/// Counters are compared over this window, kept so often, and not before so much was seen.
inline constexpr Duration kTrendWindow{300'000};
inline constexpr Duration kTrendInterval{10'000};
inline constexpr Duration kMinTrendWindow{60'000};

class Trend {
 public:
  /// `at`: when the sample was looked at, by our clock.
  void add_sample(const protocol::Health& health, Tick at);

  /// Share of the time for which flow control paused it; nothing before a minute was seen.
  std::optional<double> flow_control_fraction() const;
  /// Failed certifications and aborts, as a share of the write sets; nothing where few were
  /// written.
  std::optional<double> conflict_rate() const;
  /// Write sets a second; nothing before a minute was seen.
  std::optional<double> write_sets_per_second() const;
  /// The receive queue was longer at each of the last three looks.
  bool is_queue_growing() const;

  /// Until it is full at the pace of the last hour; nothing: it does not fill, or too little was
  /// seen.
  std::optional<Duration> time_until_full(const std::string& volume) const;

 private:
  struct LoadPoint {
    Tick at;
    protocol::GaleraLoad load;
  };
  struct UsagePoint {
    Tick at;
    protocol::Volume volume;
  };

  void add_volumes(const std::map<std::string, protocol::Volume>& volumes, Tick at);

  Tick ignore_volumes_until_{};  // by a state transfer, and until a look at the volumes after it
  std::deque<LoadPoint> loads_;
  std::deque<std::uint32_t> queues_;
  std::map<std::string, std::deque<UsagePoint>> usage_;
};

}  // namespace skep::coordinator
