// Health checks for one MariaDB member, based on its agent's samples (galera.md 6.2).

#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "common/time.h"
#include "coordinator/health/trend.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// How long a member may be not ready for queries before that becomes critical.
inline constexpr Duration kNotReadyCriticalAfter{30'000};
/// How long a member may be down before that becomes critical. A killed member is normally
/// restarted and catches up within 4 s (galera.md 2.3).
inline constexpr Duration kMemberDownCriticalAfter{30'000};
/// How long a running MariaDB may fail to answer before that is a warning, and then critical.
/// MariaDB does not respond during crash recovery, which takes minutes with a large redo log.
inline constexpr Duration kUnresponsiveWarnAfter{30'000};
inline constexpr Duration kUnresponsiveCriticalAfter{600'000};
/// The age of an agent's latest probe result at which its health probe counts as stuck.
/// A probe finishes within seconds even if Docker hangs, but never if the disk hangs.
inline constexpr Duration kMaxProbeAge{60'000};
/// A state transfer that makes no progress for this long raises a warning.
inline constexpr Duration kTransferStallTimeout{300'000};
/// How long a member may be in a state other than Synced, unless a join is making progress.
inline constexpr Duration kMaxUnsyncedTime{3'600'000};

/// What the Galera cluster should look like, according to the coordinator's records.
struct ExpectedMembers {
  /// The Galera state UUID that every member must report. It is empty before the first bootstrap.
  std::string state_uuid;
  /// How many nodes have joined since the cluster was last brought up.
  std::uint32_t members = 0;
  /// The nodes that are paused or in maintenance. They may be down, as long as a majority remains.
  std::set<NodeId> paused;
  /// How many of `members` are in maintenance. They leave cleanly, which lowers Galera's quorum.
  std::uint32_t in_maintenance = 0;
  /// Some member's join is making progress, so it and its donor are not expected to be Synced.
  bool is_join_progressing = false;
};

/// Adds the conditions that currently apply to `node`, which must be an expected member.
void check_member_health(const NodeState& node, const Trend& trend, const Membership& members,
                         const ExpectedMembers& expected, Conditions& conditions);

}  // namespace skep::coordinator
