// Decides whether the service may replace a lost machine without the operator (`auto_replace`).
//
// The coordinator's own loss of contact proves nothing, so the other members must confirm the loss.
// The old machine is never destroyed: it is shut out, and kept until the operator discards it.

#pragma once

#include <optional>
#include <vector>

#include "coordinator/model/ledger/operation_params.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns whether the node's agent is silent, most nodes are online and in the Primary Component,
/// and that component has no member besides them.
bool is_gone(const PolicyInput& input, const NodeState& node);

/// Returns whether the node counts as a candidate now: it is_gone(), is not paused, no operation
/// has taken it away, and no recovery is under way.
bool awaits_replacement(const PolicyInput& input, const NodeState& node);

/// Returns the replacement for a candidate whose time is up. Fails with Reason::ReplacementHeld at
/// the daily limit, behind an operation that must not be suspended, and if no spare host is left.
/// The replacement makes the remaining checks.
Result<ReplaceParams> plan_automatic_replacement(const PolicyInput& input, const NodeState& node);

/// Returns the times of the automatic replacements that count toward `auto_replace.per_day`.
std::vector<Utc> recent_replacements(const PolicyInput& input);

}  // namespace skep::coordinator
