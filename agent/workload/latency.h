// Compares the recent latency of commits with what is usual for this member.

#pragma once

#include <cstddef>
#include <deque>

#include "common/time.h"
#include "protocol/report/outcomes.h"

namespace skep::agent::workload {

class LatencyHistory {
 public:
  /// Records one probe. There is about one a second.
  void add(Duration latency);

  const protocol::CommitLatency& summary() const { return summary_; }

 private:
  std::deque<Duration> recent_;   // The latest probes, oldest first.
  std::deque<Duration> earlier_;  // CommitLatency::recent of each earlier period, oldest first.
  std::size_t probes_ = 0;
  protocol::CommitLatency summary_;
};

}  // namespace skep::agent::workload
