#include "agent/workload/latency.h"

#include <algorithm>
#include <vector>

namespace skep::agent::workload {
namespace {

constexpr std::size_t kProbesPerPeriod = 24;
/// About a day. Commits that stay slow for half of that have become usual.
constexpr std::size_t kRememberedPeriods = 3'600;

/// `percent` must be below 100, and `values` must not be empty.
Duration percentile(const std::deque<Duration>& values, std::size_t percent) {
  std::vector<Duration> sorted(values.begin(), values.end());
  const auto wanted = sorted.begin() + static_cast<std::ptrdiff_t>(sorted.size() * percent / 100);
  std::ranges::nth_element(sorted, wanted);
  return *wanted;
}

}  // namespace

void LatencyHistory::add(Duration latency) {
  recent_.push_back(std::max(latency, Duration{1}));  // Zero stands for "unknown".
  if (recent_.size() > kProbesPerPeriod) recent_.pop_front();
  if (recent_.size() < kProbesPerPeriod) return;
  summary_.recent = percentile(recent_, 75);

  if (probes_++ % kProbesPerPeriod != 0) return;
  earlier_.push_back(summary_.recent);
  if (earlier_.size() > kRememberedPeriods) earlier_.pop_front();
  summary_.usual = percentile(earlier_, 50);
}

}  // namespace skep::agent::workload
