// The order in which `skep down` stops members, and queries about nodes outside the roster.

#pragma once

#include "common/time.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// How long `skep down` waits for a member to stop: MariaDB's shutdown grace period of 300 s, plus
/// time for the agent to report.
inline constexpr Duration kMemberStopTimeout{330'000};

enum class StopStep : std::uint8_t {
  AwaitReports,  // It is not yet known which members are running.
  StopMembers,   // One member is being stopped.
  Teardown,      // All nodes remove their services in parallel.
};

struct StopOrder {
  StopStep step = StopStep::AwaitReports;
  const NodeState* stopping = nullptr;  // Set for StopMembers.
  std::string message;
  ReasonCode reason = Reason::None;
};

/// Returns the current step. Members stop one at a time: joiners first, then in reverse node order.
/// `started` is when the current operation began.
StopOrder stop_order(const PolicyInput& input, Tick started);

/// Returns whether the agent has confirmed, during this operation, that its services are removed.
bool is_torn_down(const NodeState& node);

/// Returns the nodes that `skep state adopt` skipped and that are still not in skep.yaml, separated
/// by spaces. They may be running, and the coordinator cannot see or stop them.
std::string unlisted_node_names(const PolicyInput& input);

/// Returns whether a node missing from skep.yaml precedes all listed nodes (see node_number.h).
bool is_first_node_unlisted(const PolicyInput& input);

/// Returns the node's state ("sw3 is unreachable"), or advice if the node is not in skep.yaml.
std::string describe_awaited_node(const PolicyInput& input, const NodeId& node);

/// Returns a gate that waits for `node`, with its state appended to `message`. Refuses with
/// Reason::NodeNotInConfig if the node is unlisted, because that wait would never end.
Gate wait_for_node(const PolicyInput& input, ReasonCode reason, const std::string& message,
                   const NodeId& node);

/// Returns whether no agent key is recorded for the node, as is the case before it is installed.
bool is_unenrolled(const ClusterState& state, const NodeId& node);

/// Returns whether the node has been removed. Whatever it had started will never finish.
bool was_removed(const PolicyInput& input, const NodeId& node);

}  // namespace skep::coordinator
