// Health checks for the majorities of Galera, Consul and the swarm, and for their leaders.

#pragma once

#include <deque>
#include <set>
#include <string>

#include "common/time.h"
#include "coordinator/health/member.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/model/condition.h"
#include "coordinator/model/fleet.h"

namespace skep::coordinator {

inline constexpr Duration kMembersMissingWarnAfter{30'000};
/// Agents probe their Consul role every 10 s and their swarm role every 30 s. These delays keep a
/// single outdated result from raising an alert.
inline constexpr Duration kRaftWarnAfter{10'000};
inline constexpr Duration kRaftCriticalAfter{15'000};
inline constexpr Duration kSwarmLeaderTimeout{75'000};

class QuorumChecker {
 public:
  /// Tracks changes of the Consul leader. `at` is when `node.health` was observed.
  void add_sample(const NodeState& node, Tick at);

  /// Adds the cluster-wide conditions that currently apply.
  void evaluate(const Fleet& fleet, const ClusterState& state, const ExpectedMembers& expected,
                Tick now, Conditions& conditions) const;

 private:
  void check_consul(const Fleet& fleet, const ExpectedMembers& expected, Tick now,
                    Conditions& conditions) const;

  std::set<NodeId> claiming_leadership_;
  std::string leader_;  // The node that most recently began to claim leadership.
  std::deque<Tick> leader_changes_;
};

}  // namespace skep::coordinator
