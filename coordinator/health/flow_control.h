// Finds out why Galera's flow control holds back writes: one slow member, or too much load for all.
//
// Every member reports the same pauses, so only its requests and its queue identify a slow one.
// The measurements behind the thresholds are in agent/workload/README.md.

#pragma once

#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// A member lacks CPU time if all its threads wait for that during this share of the time.
inline constexpr std::uint32_t kStarvedPercent = 50;

/// Returns `fix` between the two remedies for any member that holds back the others: first to do
/// without it for a while, and last to replace it.
std::vector<std::string> with_ejection(const PolicyInput& input, const NodeId& node,
                                       std::vector<std::string> fix);

/// Adds Reason::MemberSlow if `node` keeps causing flow control while the other members keep up,
/// if it responds later than its distance explains, or if it lacks CPU time.
void check_slow_member(const PolicyInput& input, const NodeState& node, Conditions& conditions);

/// Adds Reason::MemberDistant if commits wait because `node` alone is far from all other nodes,
/// unless it has a zone of its own.
void check_distant_member(const PolicyInput& input, const NodeState& node, Conditions& conditions);

/// Returns whether flow control or the wait for acknowledgements costs clients much of their time.
/// The wait that the distance between the nodes explains does not count.
bool are_commits_held_back(const Fleet& fleet, Tick now);

/// Adds Reason::FlowControlHigh if flow control is frequent, but no member is the slow one.
void check_flow_control(const Fleet& fleet, Conditions& conditions);

}  // namespace skep::coordinator
