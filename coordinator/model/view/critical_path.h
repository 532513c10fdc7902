// Derives each node's timeline, the critical path and the time left from the events of a run.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

using NodeSpans = std::map<NodeId, std::vector<Span>>;

/// Returns each node's activities, timed from `started`. Unfinished ones end at `now`.
NodeSpans build_spans(const std::vector<LedgerEvent>& events, Utc started, Utc now);

/// Returns the chain of spans that determined the length of the run, oldest first. Where a node
/// waited, the chain follows the work on another node that it waited for.
std::vector<Span> critical_path(const NodeSpans& nodes);

/// Returns the longest time that each activity took on any node, keyed by to_string(Activity).
std::map<std::string, Duration> longest_durations(const NodeSpans& nodes);

/// Estimates the time until all of `names` are members. `previous` is longest_durations() of an
/// earlier run. Returns nullopt if it is empty.
std::optional<Duration> estimate_remaining(const NodeSpans& nodes, const std::vector<NodeId>& names,
                                           const std::map<std::string, Duration>& previous,
                                           Duration elapsed);

}  // namespace skep::coordinator
