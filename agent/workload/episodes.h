// Remembers when something was wrong during the last few minutes.

#pragma once

#include <deque>

#include "common/time.h"
#include "protocol/report/outcomes.h"

namespace skep::agent::workload {

class EpisodeLog {
 public:
  /// Records that it was wrong from `from` to `to`. That extends the latest episode, unless end()
  /// has been called since and there is a gap between the two.
  void add(Tick from, Tick to);
  /// Records that it has been found right.
  void end() { is_open_ = false; }

  /// Returns whether an episode has ended within `period` before `now`.
  bool has_recent(Duration period, Tick now) const;
  protocol::Episodes report(Tick now) const;

 private:
  struct Interval {
    Tick from;
    Tick to;
  };

  std::deque<Interval> intervals_;  // Oldest first.
  bool is_open_ = false;
};

}  // namespace skep::agent::workload
