// Member: what holds of one node's database, as its samples say (galera.md 6.2).  Pure.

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
/// A killed member is started again by its agent and joins by IST within 4 s (galera.md 2.3).
inline constexpr Duration kMemberDownCriticalAfter{30'000};
/// Crash recovery of a large redo log takes minutes, in which nothing answers.
inline constexpr Duration kUnresponsiveWarnAfter{30'000};
inline constexpr Duration kUnresponsiveCriticalAfter{600'000};
/// A look at the member ends within seconds, whatever its engine does; on a disk that hangs, never.
inline constexpr Duration kMaxProbeAge{60'000};
/// A state transfer without progress for so long gets words.
inline constexpr Duration kTransferStallTimeout{300'000};
/// A donor, or a member that is desynced by hand, for longer than a large transfer takes.
inline constexpr Duration kMaxTransferDuration{3'600'000};

/// What is asked of the members now, beside what they say.
struct ExpectedMembers {
  std::string state_uuid;     // pinned; empty: never seeded
  std::uint32_t members = 0;  // that joined in this round and are not taken out
  std::set<NodeId> paused;  // whose absence is a person's doing: a majority is wanted all the same
};

/// `node` is one of those members.
void check_member_health(const NodeState& node, const Trend& trend, const Membership& members,
                    const ExpectedMembers& expected, Conditions& conditions);

/// Raises Reason::InconsistentDataSetAside for as long as the node's last sample lists such a
/// directory. The operator acknowledges it by moving or deleting the directory.
void check_set_aside_data(const NodeState& node, Conditions& conditions);

}  // namespace skep::coordinator
