// Reads the cluster's status and events without changing anything.

#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/result.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/view/view.h"
#include "coordinator/runtime/coordinator.h"

namespace skep::coordinator {

/// How often `status --watch` redraws. It shows ages in whole seconds.
inline constexpr Duration kWatchInterval{1'000};
/// The default of -n for `logs` and `events`.
inline constexpr std::size_t kDefaultLineCount = 200;

/// Gets a snapshot of the cluster's status from the running coordinator. If none is running, runs a
/// read-only coordinator, which yields to any command that changes the cluster. Fails if another
/// process holds the coordinator lock but does not respond.
Result<View> read_view(const ClusterContext& context);

/// Like read_view(), but waits longer for agents, which can be slow to connect through SSH. A node
/// that has not reported yet would be taken for dead.
Result<View> read_complete_view(const ClusterContext& context);

/// Receives each status snapshot. Returns false to stop watching.
using ViewCallback = std::function<bool(const View&)>;

/// Calls `on_view` about once per kWatchInterval, until it returns false or Ctrl-C is pressed.
Result<void> watch_view(const ClusterContext& context, const ViewCallback& on_view);

/// Returns the `last` newest events, oldest first.
using EventReader = std::function<Result<std::vector<LedgerEvent>>(std::size_t last)>;
/// Receives a status snapshot, and a reader that is valid during the call.
using Follower = std::function<void(const View& view, const EventReader& read_last)>;

/// Calls `follower` within a fraction of a second of each change. Returns when the coordinator
/// passes to another process, or on Ctrl-C. Fails like read_view().
Result<void> follow_coordinator(const ClusterContext& context, const Follower& follower);

/// Returns the last `limit` events of `node`, oldest first. An empty `node` selects all events.
Result<std::vector<LedgerEvent>> read_events(const ClusterContext& context, const NodeId& node,
                                             std::size_t limit);

}  // namespace skep::coordinator
