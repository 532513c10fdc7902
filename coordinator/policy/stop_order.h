// Order of stop: `down` takes the members out one after another: first those that still take a
// copy, then the last of the YAML first.

#pragma once

#include "common/time.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// A database's stop has 300 s of grace; then a bit for the agent to say so.
inline constexpr Duration kMemberStopTimeout{330'000};

enum class StopStep : std::uint8_t {
  AwaitReports,   // who runs is not known yet
  StopMembers,  // one member is being stopped
  Teardown,   // no member runs: all layers off, on every node at once
};

struct StopOrder {
  StopStep step = StopStep::AwaitReports;
  const NodeState* stopping = nullptr;  // of Members
  std::string message;
  Reason reason = Reason::None;
};

/// Counted from `began`, when the run did.
StopOrder stop_order(const PolicyInput& input, Tick started);

/// It was told to take its layers off, and has proved it.
bool is_torn_down(const NodeState& node);

/// Enrolled, or of the cluster when it was adopted, and not in the YAML, as when that misspells it:
/// nobody would take its layers off.
/// "sw1 sw2"; empty: there is none.
std::string unlisted_node_names(const PolicyInput& input);

/// One of those comes before all that the YAML names, by its number (number.h).
bool is_first_node_unlisted(const PolicyInput& input);

/// How the node stands for which the others wait; one that is not in the YAML: how that ends.
std::string describe_awaited_node(const PolicyInput& input, const NodeId& node);

/// Closed until that node has done its part: `words`, then how it stands.  Refused where the YAML
/// lacks it and it may be there: this command never hears of it, and a person must name it again.
Gate wait_for_node(const PolicyInput& input, Reason reason, const std::string& message,
             const NodeId& node);

/// Never enrolled: there is nothing of ours on it.
bool is_unenrolled(const ClusterState& state, const NodeId& node);

/// It is not in the YAML any more, and its machine was given up for good (`replace`, `cancel`):
/// nothing comes of what it had begun.
bool is_gone(const PolicyInput& input, const NodeId& node);

}  // namespace skep::coordinator
