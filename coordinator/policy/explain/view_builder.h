// Builds the View: the snapshot of the cluster's status from which terminal output, JSON, alerts
// and metrics are made. It is unrelated to Galera's membership views.

#pragma once

#include <vector>

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Returns the stage (the node's progress in its setup, protocol/stage.h) to show to the operator.
/// This is the stage that the agent has completed, corrected by MariaDB's latest health sample: a
/// connected node that is fully set up is shown as `serving` only while it really is serving.
protocol::Stage displayed_stage(const PolicyInput& input, const NodeState& node);

/// Returns the status of the cluster and of each node at `input.now`.
///
/// `started` is when the current operation, such as `skep up`, began. `events` are the events that
/// it has logged, from which the nodes' timelines are built. Their timestamps must be `started.utc`
/// plus the elapsed monotonic time, so that setting the system clock does not distort durations.
///
/// The caller fills in the health assessments (View::verdict and NodeView::verdict) and the
/// operation's outcome, such as View::error.
View build_view(const PolicyInput& input, const std::vector<LedgerEvent>& events,
                const Now& started);

}  // namespace skep::coordinator
