// Health checks for one MariaDB member, based on its agent's samples (galera.md 6.2).

#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "common/time.h"
#include "coordinator/health/trend.h"
#include "coordinator/model/condition.h"
#include "coordinator/model/fleet.h"
#include "coordinator/model/serving.h"

namespace skep::coordinator {

inline constexpr Duration kNotReadyCriticalAfter{30'000};
/// A killed member is normally restarted and rejoins by IST within 4 s (galera.md 2.3).
inline constexpr Duration kMemberDownCriticalAfter{30'000};
/// MariaDB does not respond during crash recovery, which takes minutes with a large redo log.
inline constexpr Duration kUnresponsiveWarnAfter{30'000};
inline constexpr Duration kUnresponsiveCriticalAfter{600'000};
/// A probe finishes within seconds even if Docker hangs, but never if the disk hangs.
inline constexpr Duration kMaxProbeAge{60'000};
/// A state transfer that makes no progress for this long raises a warning.
inline constexpr Duration kTransferStallTimeout{300'000};
/// A member may be in a state other than Synced for as long as a large state transfer takes.
inline constexpr Duration kMaxTransferDuration{3'600'000};

/// What the ledger says that the cluster should look like.
struct ExpectedMembers {
  std::string state_uuid;     // The pinned UUID; empty before the first bootstrap.
  std::uint32_t members = 0;  // How many nodes have joined in this incarnation.
  std::set<NodeId> paused;    // These may be down, as long as a majority remains.
};

/// Adds the conditions that currently apply to `node`, which must be an expected member.
void check_member_health(const NodeState& node, const Trend& trend, const Membership& members,
                         const ExpectedMembers& expected, Conditions& conditions);

/// Raises Reason::InconsistentDataSetAside for as long as the node's last sample lists such a
/// directory. The operator acknowledges it by moving or deleting the directory.
void check_set_aside_data(const NodeState& node, Conditions& conditions);

}  // namespace skep::coordinator
