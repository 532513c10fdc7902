// Look: the view of the cluster for a reading command: of whoever hosts a coordinator, else of our
// own.

#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/result.h"
#include "coordinator/cli/cluster_context.h"
#include "coordinator/model/view.h"
#include "coordinator/runtime/coordinator.h"

namespace skep::coordinator {

/// Attaches, or hosts a coordinator that only reads and gives way to a changing command.
Result<View> read_view(const ClusterContext& context);

/// False: enough.
using ViewCallback = std::function<bool(const View&)>;

/// Goes on until `shown` says so or Ctrl-C; called with a new view at most every kWatchEvery.
Result<void> watch_view(const ClusterContext& context, const ViewCallback& on_view);

/// Node's events, oldest first; empty `node`: all.
Result<std::vector<LedgerEvent>> read_events(const ClusterContext& context, const NodeId& node,
                                                std::size_t limit);

}  // namespace skep::coordinator
