// Why: for one node, what was seen, what it means, what it holds back, what to do next.  Pure.

#pragma once

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// Fills `view.why`. All other members of `view`, except the verdict, must be set.
void explain(const PolicyInput& input, const NodeState& node, NodeView& view);

/// Makes the most severe health condition in `view.verdict` the reason in `view.why`, if it is at
/// least a warning and explain() found nothing specific.
void explain_verdict(NodeView& view);

}  // namespace skep::coordinator
