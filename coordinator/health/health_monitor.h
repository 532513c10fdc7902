// Watch: the health of the cluster over time: takes every sample, keeps since when what holds,
// gives verdicts.  Pure: it is given the time.

#pragma once

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "coordinator/health/consistency.h"
#include "coordinator/health/quorum.h"
#include "coordinator/health/trend.h"
#include "coordinator/model/condition.h"
#include "coordinator/model/fleet.h"
#include "coordinator/model/policy_input.h"
#include "coordinator/model/verdict.h"

namespace skep::coordinator {

/// The conditions that latch (Condition::stays). They are stored in the ledger until a command that
/// changes the cluster succeeds, because a later observer may no longer see any sign of them.
inline constexpr std::array kLatchedReasons{Reason::DataInconsistent, Reason::CommittedRowsLost};

class HealthMonitor {
 public:
  /// A sample of this node was heard and is in the fleet.
  void add_sample(const NodeState& node, const ClusterState& state, Now now);

  /// What holds now; gives what has turned critical, or stays from now on.  To be called every
  /// kJudgeEvery and when something turned: a condition that is not seen then has ended.
  std::vector<Condition> evaluate(const PolicyInput& input);

  Verdict node_health(const NodeState& node, Tick now) const;
  Verdict cluster_health(const Fleet& fleet, Tick now) const;

 private:
  struct TrackedCondition {
    Condition condition;
    Tick since;
    bool critical = false;  // it was once; counts where it stays
  };
  using Key = std::tuple<NodeId, Reason, std::string>;  // Node, reason, subject.

  void restore_latched(const ClusterState& state, Tick now);
  std::vector<ActiveCondition> active_conditions(const NodeId& node, Tick now) const;

  std::map<NodeId, Trend> trends_;
  ConsistencyChecker consistency_;
  QuorumChecker quorum_;
  std::map<Key, TrackedCondition> tracked_;
};

}  // namespace skep::coordinator
