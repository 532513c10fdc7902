#include "coordinator/health/earlier_ages.h"

#include <algorithm>

#include "coordinator/model/limits.h"
#include "coordinator/model/view/condition_table.h"

namespace skep::coordinator {
namespace {

/// A condition that still holds is found within a few samples, unless it has Trait::SlowToFind.
constexpr Duration kTimeToFindAgain{10'000};

bool may_still_report(const NodeState& node) {
  if (node.phase == Phase::Absent || node.phase == Phase::Refused) return false;
  return !node.has_current_sample();
}

}  // namespace

EarlierAges::EarlierAges(const std::vector<ConditionAge>& saved, Now start)
    : settles_at_(start.tick + kObserveTimeout) {
  for (const ConditionAge& record : saved) {
    // A time in the future means that the wall clock was set back by at least that much.
    const Duration unobserved = std::chrono::abs(start.utc - record.seen_at);
    entries_[{record.node, record.reason, record.subject}] = {
        .saved = record, .expires_at = start.tick + kMaxUnobservedTime - unobserved};
  }
}

void EarlierAges::update(const Fleet& fleet, Tick now) {
  if (std::ranges::none_of(fleet.nodes, may_still_report)) settles_at_ = std::min(settles_at_, now);
  for (auto& [key, entry] : entries_) {
    // The conditions of a node that has not reported are unknown, rather than ended.
    const NodeState* node = fleet.find(entry.saved.node);
    const bool is_observed = node != nullptr ? node->has_current_sample() : is_settled(now);
    if (is_observed && !has_trait(entry.saved.reason, Trait::SlowToFind))
      entry.expires_at = std::min(entry.expires_at, now + kTimeToFindAgain);
  }
  std::erase_if(entries_, [&](const auto& item) { return now >= item.second.expires_at; });
}

Duration EarlierAges::age_of(const ConditionKey& key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() ? Duration{0} : found->second.saved.age;
}

std::vector<ConditionAge> EarlierAges::remaining() const {
  std::vector<ConditionAge> records;
  for (const auto& [key, entry] : entries_) records.push_back(entry.saved);
  return records;
}

}  // namespace skep::coordinator
