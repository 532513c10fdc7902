// Sums the growth of performance_schema's statement digests over the last five minutes.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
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
  using Digests = std::map<std::string, protocol::QueryDigest>;  // By ID.
  struct Interval {
    Duration length;
    std::vector<protocol::QueryDigest> growth;  // Without database and text.
  };

  void summarize();

  Digests totals_;
  std::deque<Interval> intervals_;  // Oldest first.
  std::optional<Tick> read_at_;
  bool must_reset_ = false;
  std::optional<protocol::QueryStatistics> summary_;
};

}  // namespace skep::agent::workload
