// Sums the growth of performance_schema's statement digests over the last five minutes.

#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/effects/effect.h"
#include "common/time.h"
#include "protocol/report/query_statistics.h"

namespace skep::agent::workload {

class DigestHistory {
 public:
  /// Returns the statements whose result add() takes.
  std::vector<std::string> next_statements() const;
  /// The first reading is only a baseline. A total that has decreased counts as unchanged.
  void add(const Rows& digests, Tick now);
  /// Returns whether the server's table is full. The next statements then only empty it.
  bool must_reset() const { return must_reset_; }

  /// Unset until the first reading, and if the server has performance_schema turned off.
  const std::optional<protocol::QueryStatistics>& summary() const { return summary_; }

 private:
  using Measures = std::array<std::uint64_t, 3>;  // Calls, microseconds and rows examined.
  struct Interval {
    Duration length;
    std::uint64_t calls = 0;
    std::uint64_t total_time_us = 0;
    /// Only of the costliest statements, because an application with many tables has any number.
    std::vector<std::pair<std::string, Measures>> growth{};
  };

  Interval measure_growth(const Rows& digests, Duration length);
  void summarize();

  std::map<std::string, Measures> totals_;             // The server's, by ID.
  std::map<std::string, protocol::QueryDigest> sums_;  // Of `intervals_`, by ID.
  std::deque<Interval> intervals_;                     // Oldest first.
  std::optional<Tick> read_at_;
  bool must_reset_ = false;
  std::optional<protocol::QueryStatistics> summary_;
};

}  // namespace skep::agent::workload
