// Quorum: the majorities of Galera, Consul and the swarm, and how often their leaders change. Pure.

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
/// Roles are looked at every 10 and 30 s: one old look is no loss of a voter or manager.
inline constexpr Duration kRaftWarnAfter{10'000};
inline constexpr Duration kRaftCriticalAfter{15'000};
inline constexpr Duration kSwarmLeaderTimeout{75'000};

class QuorumChecker {
 public:
  /// With every sample: whom it calls Consul's leader.
  void add_sample(const NodeState& node, Tick at);

  void evaluate(const Fleet& fleet, const ClusterState& state, const ExpectedMembers& expected, Tick now,
            Conditions& conditions) const;

 private:
  void check_consul(const Fleet& fleet, const ExpectedMembers& expected, Tick now,
                      Conditions& conditions) const;

  std::set<NodeId> claiming_leadership_;  // by their own words
  std::string leader_;        // who said so last
  std::deque<Tick> leader_changes_;
};

}  // namespace skep::coordinator
