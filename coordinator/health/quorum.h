// Health checks for the majorities of Galera, Consul and the swarm, and for their leaders.

#pragma once

#include <deque>
#include <set>
#include <string>

#include "common/time.h"
#include "coordinator/health/member.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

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

  std::set<NodeId> claiming_leadership_;  // The nodes that report being the Consul leader.
  std::string leader_;                    // The node that most recently began to claim leadership.
  std::deque<Tick> leader_changes_;
};

}  // namespace skep::coordinator
