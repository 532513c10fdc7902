// Holds the ages that conditions had in earlier runs, until this run finds each condition again or
// knows that it has ended. README.md explains the rules.

#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "common/time.h"
#include "coordinator/model/ledger/health_history.h"
#include "coordinator/model/nodes/fleet.h"

namespace skep::coordinator {

/// What nobody has observed for this long is forgotten. The coordinator's machine can reboot in
/// that time, even if the last checkpoint was a few minutes old.
inline constexpr Duration kMaxUnobservedTime = std::chrono::minutes(15);

/// Identifies a condition by its node, reason and subject.
using ConditionKey = std::tuple<NodeId, ReasonCode, std::string>;

class EarlierAges {
 public:
  EarlierAges() = default;
  /// `saved` is from the ledger, and `start` is when this run has started.
  EarlierAges(const std::vector<ConditionAge>& saved, Now start);

  /// Forgets the conditions that would have been found by now. Call before each evaluation.
  void update(const Fleet& fleet, Tick now);

  /// Returns whether all agents have reported, or have had the time for it. Until then, the checks
  /// see a cluster without members, and what they find is not to be trusted.
  bool is_settled(Tick now) const { return now >= settles_at_; }

  /// Returns the age that the condition had reached, or 0.
  Duration age_of(const ConditionKey& key) const;

  void forget(const ConditionKey& key) { entries_.erase(key); }
  void forget_all() { entries_.clear(); }

  /// Returns the records that are not forgotten yet, as they were saved.
  std::vector<ConditionAge> remaining() const;

 private:
  struct Entry {
    ConditionAge saved;
    Tick expires_at;
  };

  std::map<ConditionKey, Entry> entries_;
  Tick settles_at_{};
};

}  // namespace skep::coordinator
