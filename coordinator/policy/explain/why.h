// Explains a node's state for `skep why` and alerts: summary, cause, evidence, impact and fix.

#pragma once

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Writes the explanation to `view.why`. `view` is the node's status snapshot, whose other fields
/// must already be set, except for `verdict` (its health assessment).
void explain(const PolicyInput& input, const NodeState& node, NodeView& view);

/// Makes the most severe health condition in `view.verdict` the reason in `view.why`, if it is at
/// least a warning and explain() found nothing specific.
void explain_verdict(NodeView& view);

}  // namespace skep::coordinator
