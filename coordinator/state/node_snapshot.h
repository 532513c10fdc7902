// What one agent has stored about its cluster, and the script that reads it over SSH.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/ids.h"
#include "common/result.h"
#include "protocol/messages.h"
#include "protocol/spec/node_spec.h"

namespace skep::coordinator {

struct NodeSnapshot {
  NodeId node;
  protocol::PersistentState state;         // `state.cluster` is empty if the node has no cluster.
  std::optional<protocol::NodeSpec> spec;  // The last desired state that the agent accepted.
};

/// Returns a read-only shell script to run on the node as root.
std::string node_snapshot_script();

/// Parses the script's output. Fails with Code::Corrupt if it is truncated or belongs to another
/// node, and with the decoder's error if the state or the spec is unreadable.
Result<NodeSnapshot> parse_node_snapshot(const NodeId& node, std::string_view output);

}  // namespace skep::coordinator
