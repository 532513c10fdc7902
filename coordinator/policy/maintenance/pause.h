// Pausing nodes for maintenance. A paused node is monitored, but neither the coordinator nor its
// agent changes it.

#pragma once

#include <optional>
#include <string>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

bool is_paused(const ClusterState& state, const NodeId& node);

/// Returns, for example, "since 2026-08-14T02:10:07Z". The node must be paused.
std::string describe_pause(const ClusterState& state, const NodeId& node);

/// Returns the paused nodes of skep.yaml, separated by spaces.
std::string paused_node_names(const PolicyInput& input);

/// Returns why nodes cannot be paused now, or "" if they can.
std::string describe_pause_refusal(const PolicyInput& input);
/// Returns the message that refuses `operation` ("a recovery"), or "" if no node is paused.
std::string describe_blocking_pause(const PolicyInput& input, const std::string& operation);

/// Pauses the nodes in Request::pause. Returns nullopt if there is nothing to change.
std::optional<Decision> plan_pause(const PolicyInput& input);
/// Resumes the nodes in Request::resume. Returns nullopt if there is nothing to change.
std::optional<Decision> plan_resume(const PolicyInput& input);

}  // namespace skep::coordinator
