// The marker file that records this node's progress in a quorum recovery, which rebuilds Consul or
// the swarm after it has lost the majority of its Raft voters. The file holds "NUMBER STATE", where
// NUMBER identifies the coordinator's request.

#pragma once

#include <optional>
#include <string>

#include "agent/reconcilers/reconciler.h"
#include "protocol/spec/quorum_recovery.h"

namespace skep::agent {

using protocol::QuorumRecovery;
using protocol::QuorumRecoveryState;

/// Parses a marker. A malformed marker counts as missing, so the recovery is evaluated again.
QuorumRecovery parse_recovery_marker(const std::optional<std::string>& text);

/// Returns the change that records `state` for `request` in the marker at `path`.
Change write_recovery_marker(const std::string& path, const protocol::QuorumRecoverySpec& request,
                             QuorumRecoveryState state);

}  // namespace skep::agent
