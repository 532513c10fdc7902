// Critical path: bars per node, and the chain of them that the run was as long as.  Pure: from
// events alone.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "coordinator/model/ledger.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

using NodeSpans = std::map<NodeId, std::vector<Span>>;

/// What each node did from when to when, counted from `began`.
/// What is still under way ends at `now`.
NodeSpans build_spans(const std::vector<LedgerEvent>& events, Utc started, Utc now);

/// Back from the last end: through a node's own work, and where it waited, through
/// the work elsewhere that ended its wait.
std::vector<Span> critical_path(const NodeSpans& nodes);

/// The longest that each kind of work took on any node, keyed by to_string(Activity).
std::map<std::string, Duration> longest_durations(const NodeSpans& nodes);

/// What is still to go, from what earlier runs took; nothing where they do not tell.
std::optional<Duration> estimate_remaining(const NodeSpans& nodes, const std::vector<NodeId>& names,
                                    const std::map<std::string, Duration>& previous,
                                    Duration elapsed);

}  // namespace skep::coordinator
