// Finds the problems that deserve an alert in a View, a snapshot of the cluster's status.

#pragma once

#include <string>
#include <vector>

#include "common/ids.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// A problem that can raise an alert. `node`, `reason` and `subject` identify it while it lasts.
struct Problem {
  NodeId node;  // Empty for the whole cluster.
  ReasonCode reason = Reason::None;
  std::string subject;  // Tells apart problems with the same reason, for example by volume name.
  /// For NodeLost, NodeRefused and NodeNotServing: the detailed cause. It does not identify the
  /// problem, because a node goes through many causes during one incident.
  ReasonCode node_reason = Reason::None;
  bool critical = false;
  std::string message;
  bool suppressed = false;  // Keeps an existing alert open, but does not raise a new one.
  Explanation explanation;
  std::string impact;

  bool operator==(const Problem&) const = default;
};

/// Returns the critical problem that monitoring has stopped or cannot start because of `cause`.
Problem not_monitored_problem(const std::string& cause, std::vector<std::string> fix);
/// Returns the status to show while monitoring is down: the `last` known status, with its ages
/// advanced to `now` and a critical NotMonitored condition.
View unmonitored_view(View last, const std::string& cause, Utc now);

/// Returns the availability problems and health conditions in `view`. Paused nodes raise no alerts,
/// and neither does a cluster that was taken down or never bootstrapped. Planned maintenance
/// raises no new alert.
std::vector<Problem> find_problems(const View& view);

}  // namespace skep::coordinator
