// Quorum recovery: restores a Consul or swarm Raft group that has permanently lost its majority.

#pragma once

#include <cstdint>

#include "protocol/encoding/enum_names.h"

namespace skep::protocol {

/// Requests a quorum recovery. The agent carries out each numbered request once.
struct QuorumRecoverySpec {
  std::uint64_t number = 0;  // 0 means that none is requested.
  /// If true, the node leaves the swarm and joins it again. Otherwise it forms a new group from
  /// its own Raft state.
  bool rejoin = false;
  bool operator==(const QuorumRecoverySpec&) const = default;
};

enum class QuorumRecoveryState : std::uint8_t {
  None,
  Started,        // Recorded before the first change.
  Forced,         // The node formed a new group from its own state.
  LeaderPresent,  // The group still had a leader, so nothing was changed.
  Rejoined,       // The node left the swarm in order to join as a new member.
  NoState,        // The node had no Raft state to recover from.
};

constexpr EnumNames<6> enum_names(QuorumRecoveryState) {
  return {"none", "started", "forced", "leader_present", "rejoined", "no_state"};
}

/// The progress of the latest quorum recovery on one node.
struct QuorumRecovery {
  std::uint64_t number = 0;  // The number of the request, or 0 if there has been none.
  QuorumRecoveryState state = QuorumRecoveryState::None;

  /// Returns true if `request` has been started but not finished.
  bool in_progress(const QuorumRecoverySpec& request) const {
    return number == request.number && state == QuorumRecoveryState::Started;
  }
  /// Returns true if nothing is left to do for `request`.
  bool done(const QuorumRecoverySpec& request) const {
    return number >= request.number && !in_progress(request);
  }
  bool operator==(const QuorumRecovery&) const = default;
};

}  // namespace skep::protocol
