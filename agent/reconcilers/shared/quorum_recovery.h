// The marker file that records the progress of a quorum recovery, as "NUMBER STATE".

#pragma once

#include <optional>
#include <string>

#include "agent/reconcile/reconciler.h"
#include "protocol/quorum_recovery.h"

namespace skep::agent {

using protocol::QuorumRecovery;
using protocol::QuorumRecoveryState;

/// Parses a marker. A malformed marker counts as missing, so the recovery is evaluated again.
QuorumRecovery parse_recovery_marker(const std::optional<std::string>& text);

/// Returns the change that records `state` for `request` in the marker at `path`.
Change write_recovery_marker(const std::string& path, const protocol::QuorumRecoverySpec& request,
                             QuorumRecoveryState state);

}  // namespace skep::agent
