#include "coordinator/model/nodes/workload.h"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "coordinator/model/view/database_view.h"

namespace skep::coordinator {
namespace {

constexpr Duration kMaxWorkloadAge{10'000};

}  // namespace

const protocol::Workload* current_workload(const NodeState& node) {
  if (node.phase != Phase::Online || node.history.samples == 0 || !node.health) return nullptr;
  const protocol::Health& health = *node.health;
  return health.workload && health.age <= kMaxWorkloadAge ? &*health.workload : nullptr;
}

std::optional<Duration> ist_window(const protocol::Workload& workload) {
  if (!workload.gcache_rate) return std::nullopt;
  const std::uint64_t rate = std::max<std::uint64_t>(workload.gcache_rate->count, 1);
  constexpr std::uint64_t kMaxSeconds = kMaxIstWindow / std::chrono::seconds(1);
  return std::chrono::seconds(std::min(workload.gcache_size.count / rate, kMaxSeconds));
}

}  // namespace skep::coordinator
