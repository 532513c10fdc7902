// Derives rates and forecasts from a bounded history of one node's health samples.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "common/time.h"
#include "coordinator/model/ledger/health_history.h"
#include "protocol/messages.h"

namespace skep::coordinator {

/// Rates cover up to kTrendWindow, with one stored point per kTrendInterval.
inline constexpr Duration kTrendWindow{300'000};
inline constexpr Duration kTrendInterval{10'000};

class Trend {
 public:
  Trend() = default;
  /// Continues from what history() has returned in an earlier run.
  Trend(const TrendHistory& history, Now now);

  /// Returns what a later run needs to continue the forecasts.
  TrendHistory history(Now now) const;

  /// Adds `health` to the history. `at` is when it was observed, on the coordinator's clock.
  void add_sample(const protocol::Health& health, Tick at);

  /// Returns certification failures and aborts per write set, or nullopt below 1,000 write sets.
  /// If the rate of the last 30 s is lower, it returns that.
  std::optional<double> conflict_rate() const;
  /// Returns true if the receive queue grew in each of the last three samples.
  bool is_queue_growing() const;
  /// Returns true while Galera's latency may include messages that waited for a change of view.
  bool is_view_recent() const { return view_is_recent_; }

  /// Returns how soon `volume` will be full if it keeps growing as in the last hour. Returns
  /// nullopt with less than ten minutes of history, or too little to see that far ahead.
  std::optional<Duration> time_until_full(const std::string& volume) const;

  /// Like time_until_full(), but for the growth of up to a week, from the lowest usage of its first
  /// and its last day. What comes and goes every day does not count. Needs two days of history.
  std::optional<Duration> long_term_time_until_full(const std::string& volume) const;

 private:
  struct LoadPoint {
    Tick at;
    protocol::GaleraLoad load;
  };
  struct UsagePoint {
    Tick at;
    protocol::Volume volume;
  };

  /// Moves the earlier run's recent points of volume `name` so that they end at `first`.
  void resume_usage(const std::string& name, const UsagePoint& first);
  void add_volumes(const std::map<std::string, protocol::Volume>& volumes, Tick at);

  /// Disk usage is ignored until this time, because a state transfer refills the data directory.
  Tick ignore_volumes_until_{};
  std::uint64_t view_ = 0;
  Tick view_since_{};
  bool view_is_recent_ = true;
  std::deque<LoadPoint> loads_;
  std::deque<std::uint32_t> queues_;  // The latest lengths of Galera's receive queue.
  std::map<std::string, std::deque<UsagePoint>> usage_;
  std::map<std::string, std::deque<UsagePoint>> hourly_usage_;
  /// The recent points of an earlier run, until this run has its first sample of the volume.
  std::map<std::string, std::deque<UsagePoint>> earlier_usage_;
};

}  // namespace skep::coordinator
