// Classifies whether a node is still making progress towards what the current command asks of it.

#pragma once

#include <cstdint>
#include <optional>

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

enum class ProgressState : std::uint8_t {
  Done,         // The node's setup has come as far as the command requested.
  Progressing,  // The node is making progress.
  Gated,        // The node is waiting for other nodes.
  Stuck,        // The node will not get further without an operator.
};

struct NodeProgress {
  ProgressState state = ProgressState::Progressing;
  Error error;     // Stuck or Gated: the error to report if the run ends because of this node.
  Tick gated_at;   // When the node began to wait for others; zero if the problem is its own.
  NodeId culprit;  // The node that causes the wait and needs the operator, if one is known.
  /// If continuing could lose transactions: the seqno to pass as `--lose-after` to accept that.
  std::optional<std::int64_t> lose_after;
};

NodeProgress node_progress(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
