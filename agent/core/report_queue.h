// A bounded queue for reports that arise while no coordinator is connected.

#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "common/time.h"
#include "protocol/messages.h"

namespace skep::agent {

inline constexpr std::size_t kMaxQueuedReports = 1'024;

class ReportQueue {
 public:
  /// Adds a report. If the queue is full, drops the oldest report for whose reconciler there is a
  /// newer one, or else the oldest of all.
  void put(protocol::Report report, Tick now);

  /// Removes and returns all reports, oldest first. Adds the time spent in the queue to their age.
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
