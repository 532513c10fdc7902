// Runs all health checks. A problem that a check finds is called a condition, and its severity
// depends on how long it has lasted.

#pragma once

#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "coordinator/health/catalog.h"
#include "coordinator/health/consistency.h"
#include "coordinator/health/quorum.h"
#include "coordinator/health/stall.h"
#include "coordinator/health/trend.h"
#include "coordinator/model/keyring.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/condition.h"
#include "coordinator/model/view/verdict.h"

namespace skep::coordinator {

class HealthMonitor {
 public:
  /// Records `node.health`. Call once for each sample, after updating the node.
  void add_sample(const NodeState& node, const ClusterState& state, Now now);

  /// Drops the samples of a machine that has been removed.
  void forget(const NodeId& node);

  /// Runs the checks and returns the conditions that have just become critical or latched. A
  /// condition that is no longer found is cleared, unless it is latched. Call about once a second,
  /// and whenever a node changes state.
  std::vector<Condition> evaluate(const PolicyInput& input, const Keyring& keyring = {});

  /// Returns the member that alone has been holding back the commits for half a minute, provided
  /// that nothing else is critical. Otherwise returns null.
  const NodeState* find_slow_member(const Fleet& fleet, Tick now) const;

  /// Returns the conditions that have stopped being critical since the last call.
  std::vector<ActiveCondition> take_cleared() { return std::exchange(cleared_, {}); }

  /// Returns each stall that was a condition once, after it has ended.
  std::optional<Stall> take_ended_stall() { return stalls_.take_ended(); }

  /// Returns the node's conditions as of the last evaluate().
  Verdict node_health(const NodeState& node, Tick now) const;
  /// Returns the cluster-wide conditions, and the nodes' warnings and critical conditions.
  Verdict cluster_health(const Fleet& fleet, Tick now) const;

 private:
  struct TrackedCondition {
    Condition condition;
    Tick since;
    bool critical = false;  // As of the last evaluation. Stays set if the condition is latched.
  };
  using Key = std::tuple<NodeId, ReasonCode, std::string>;  // Node, reason, subject.

  /// Replaces the tracked conditions, and returns those that have become critical.
  std::vector<Condition> track(const PolicyInput& input, std::vector<Condition> conditions);
  /// Resumes tracking the latched conditions that are stored in `state`.
  void restore_latched(const ClusterState& state, Tick now);
  std::vector<ActiveCondition> active_conditions(const NodeId& node, Tick now) const;

  std::map<NodeId, Trend> trends_;
  ConsistencyChecker consistency_;
  CatalogChecker catalog_;
  QuorumChecker quorum_;
  StallChecker stalls_;
  std::map<Key, TrackedCondition> tracked_;
  std::vector<ActiveCondition> cleared_;
};

}  // namespace skep::coordinator
