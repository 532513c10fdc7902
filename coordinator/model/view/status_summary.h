// Summarizes the cluster status for the command line, alerts and metrics. Pure.

#pragma once

#include <cstddef>
#include <string>

#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Returns whether no commit gets through, although members may answer queries.
bool is_stalled(const View& view);

/// Returns the text to follow the cluster's name, such as "is degraded, 2 of 3 members serving".
std::string describe_cluster(const View& view);
/// Returns whether probes show that applications cannot use the node's running member.
bool is_unusable(const NodeView& node);
/// Returns whether the node is serving, or is a donor or desynced but still accepts queries.
bool serves_clients(const NodeView& node);
std::size_t serving_count(const View& view);
std::size_t paused_count(const View& view);
/// Returns whether all unpaused nodes, and at least one, are serving (`skep status --exit-code`).
bool is_fully_serving(const View& view);
/// Returns whether all unpaused nodes have reached View::target_stage.
bool has_reached_target(const View& view);
/// Returns whether a node is in maintenance, and the cluster is serving and otherwise healthy.
bool is_healthy_in_maintenance(const View& view);
/// Returns false while a paired cluster is neither an open primary nor a closed replica. The
/// conditions for that take longer to become critical than a single command observes.
bool has_settled_role(const View& view);
/// Returns the text to follow "is serving", such as " as a replica of vega", or "" if the cluster
/// is open for writes.
std::string describe_closed_site(const View& view);

/// Each returns null if `view` has no such entry.
const NodeView* find_node(const View& view, const NodeId& machine);
const OperationView* find_operation(const View& view, OperationId id);
/// The unfinished operation that runs now or would run next.
const OperationView* current_operation(const View& view);

}  // namespace skep::coordinator
