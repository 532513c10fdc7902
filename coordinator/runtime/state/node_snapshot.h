// Bequest: what one node keeps of its cluster, and the look over ssh that reads it.  Pure.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/ids.h"
#include "common/result.h"
#include "protocol/messages.h"
#include "protocol/node_spec.h"

namespace skep::coordinator {

struct NodeSnapshot {
  NodeId node;
  protocol::PersistentState state;  // its cluster is empty where it was never one of a cluster's
  std::optional<protocol::NodeSpec> spec;  // its last one
};

/// For a shell as root; changes nothing.
std::string node_snapshot_script();

/// What that script printed.  Code::Corrupt: it cannot be what an agent keeps.
Result<NodeSnapshot> parse_node_snapshot(const NodeId& node, std::string_view output);

}  // namespace skep::coordinator
