// Concern: what is wrong with a cluster now that somebody who sleeps would be told of.  Pure.

#pragma once

#include <string>
#include <vector>

#include "common/ids.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// A problem that can raise an alert. `node`, `reason` and `subject` identify it while it lasts.
struct Problem {
  NodeId node;  // Empty for the whole cluster.
  Reason reason = Reason::None;
  std::string subject;  // See Condition::subject.
  /// For NodeLost, NodeRefused and NodeNotServing: the node's Why::reason. It is not part of the
  /// identity, because a node goes through many reasons during one incident.
  Reason node_reason = Reason::None;
  bool critical = false;
  std::string message;
  bool suppressed = false;  // Keeps an existing alert open, but does not raise a new one.
  Explanation explanation;
  std::string impact;

  bool operator==(const Problem&) const = default;
};

/// Returns true if `concern` comes from a health condition, not from the availability of a node,
/// the cluster or the service.
bool is_health_condition(const Problem& problem);

/// What ended the watch, or keeps it from beginning, is one trouble.
Problem not_monitored_problem(const std::string& cause, std::vector<std::string> fix);
/// The last view that there was before that, as old as it is by now, and with that trouble.
View unmonitored_view(View last, const std::string& cause, Utc now);

/// Who does not serve, and what the verdicts warn of.  Nothing of a cluster that is down on
/// purpose, or was never brought up; nor of a node in maintenance.
std::vector<Problem> find_problems(const View& view);

}  // namespace skep::coordinator
