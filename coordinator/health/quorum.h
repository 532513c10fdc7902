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

inline constexpr Duration kSizeWarns{30'000};
/// Roles are looked at every 10 and 30 s: one old look is no loss of a voter or manager.
inline constexpr Duration kRolesWarn{10'000};
inline constexpr Duration kRolesCritical{15'000};
inline constexpr Duration kSwarmLeader{75'000};

class Quorum {
 public:
  /// With every sample: whom it calls Consul's leader.
  void take(const NodeState& node, Tick at);

  void look(const Fleet& fleet, const Record& record, const Expected& expected, Tick now,
            Conditions& found) const;

 private:
  void look_at_consul(const Fleet& fleet, const Expected& expected, Tick now,
                      Conditions& found) const;

  std::set<NodeId> leading_;  // by their own words
  std::string leader_;        // who said so last
  std::deque<Tick> changes_;
};

}  // namespace skep::coordinator
