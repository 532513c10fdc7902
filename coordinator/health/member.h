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

/// The age of an agent's latest probe result at which its health probe counts as stuck.
/// A probe finishes within seconds even if Docker hangs, but never if the disk hangs.
inline constexpr Duration kMaxProbeAge{60'000};
/// A state transfer that makes no progress for this long raises a warning.
inline constexpr Duration kTransferStallTimeout{300'000};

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
  /// `skep state adopt` has skipped a node. It sends no samples, but may lead a Raft group.
  bool has_unlisted_nodes = false;
};

/// Adds the conditions that currently apply to `node`, which must be an expected member.
void check_member_health(const NodeState& node, const Trend& trend, const Membership& members,
                         const ExpectedMembers& expected, Conditions& conditions);

}  // namespace skep::coordinator
