// Reports: those that wait while nobody listens, within a bound.

#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "common/time.h"
#include "protocol/messages.h"

namespace skep::agent {

/// Reports waiting without a coordinator.
inline constexpr std::size_t kMaxQueuedReports = 1'024;

class ReportQueue {
 public:
  /// Over kReportsMax the oldest goes that is not the newest of its room.
  void put(protocol::Report report, Tick now);

  /// All, oldest first, each older by what it waited; empty afterwards.
  std::vector<protocol::Report> take(Tick now);

  std::size_t size() const { return reports_.size(); }

 private:
  struct QueuedReport {
    protocol::Report report;
    Tick since;
  };
  std::deque<QueuedReport> reports_;
};

}  // namespace skep::agent
