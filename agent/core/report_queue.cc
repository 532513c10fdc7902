#include "agent/core/report_queue.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace skep::agent {

void ReportQueue::put(protocol::Report report, Tick now) {
  reports_.push_back({std::move(report), now});
  if (reports_.size() <= kMaxQueuedReports) return;
  for (auto old = reports_.begin(); old != reports_.end(); ++old) {
    const bool superseded =
        std::any_of(std::next(old), reports_.end(), [&](const QueuedReport& newer) {
          return newer.report.reconciler == old->report.reconciler;
        });
    if (!superseded) continue;
    reports_.erase(old);
    return;
  }
  reports_.pop_front();
}

std::vector<protocol::Report> ReportQueue::take(Tick now) {
  std::vector<protocol::Report> all;
  all.reserve(reports_.size());
  for (QueuedReport& entry : reports_) {
    entry.report.age += now - entry.since;
    all.push_back(std::move(entry.report));
  }
  reports_.clear();
  return all;
}

}  // namespace skep::agent
