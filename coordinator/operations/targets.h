// What the plans of several operations have in common: choosing and ordering their nodes.

#pragma once

#include <initializer_list>
#include <vector>

#include "coordinator/operations/definitions.h"

namespace skep::coordinator::operations {

/// Fails unless the cluster is bootstrapped, and is neither stopped nor being recovered.
Result<void> require_running_cluster(const PolicyInput& input);

Error unknown_node_error(const NodeId& node);

/// Returns whether MariaDB or Skep owns the table, so that no operation may rewrite it.
bool is_system_table(const protocol::TableName& table);

/// Returns `nodes`, or all nodes if it is empty, in the order in which to disrupt them. Nodes that
/// are not serving come first, because the others cannot be spared until those are back. The writer
/// comes last, so that it moves only once. Fails if a node is unknown or paused.
Result<std::vector<NodeId>> rolling_order(const PolicyInput& input,
                                          const std::vector<NodeId>& nodes);

/// Returns all nodes in rolling_order(), but a data node first: arbitrators cannot test a setting.
/// Also fails if the cluster is not running.
Result<std::vector<NodeId>> rollout_order(const PolicyInput& input);

void append_steps(Steps& steps, const NodeId& node, std::initializer_list<StepKind> kinds);

}  // namespace skep::coordinator::operations
