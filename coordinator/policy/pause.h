// Pause: nodes that a person works on.  They are watched and not touched, by their agents either;
// the rest is guarded as if they could be gone at any moment.  Pure.

#pragma once

#include <optional>
#include <string>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

bool is_paused(const ClusterState& state, const NodeId& node);

/// "since 2026-08-14T02:10:07Z".
std::string describe_pause(const ClusterState& state, const NodeId& node);

/// Of the YAML's nodes, "sw1 sw2"; empty: none is.
std::string paused_node_names(const PolicyInput& input);

/// What stands in the way of a pause, a `down` or a recovery; empty: nothing.
std::string describe_pause_refusal(const PolicyInput& input);
std::string describe_blocking_pause(const PolicyInput& input, const std::string& operation);

/// Of Aim::Pause: the nodes named are paused from here on.
std::optional<Decision> plan_pause(const PolicyInput& input);
/// Of an `up` that names nodes to be taken up again.
std::optional<Decision> plan_resume(const PolicyInput& input);

}  // namespace skep::coordinator
