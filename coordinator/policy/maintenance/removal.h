// Decides whether a node's machine can be destroyed without losing data or a quorum.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "coordinator/model/view/view.h"

namespace skep::coordinator {

struct RemovalRefusal {
  ReasonCode reason{};
  std::string message;
  std::vector<std::string> fix;
  std::optional<std::int64_t> lose_after = {};  // The --lose-after that would lift the refusal.
};

/// Returns whether the node's agent currently reports it as part of a Primary Component.
bool is_in_primary(const NodeView& node);

/// Returns a refusal, or nullopt if the other nodes have every committed row and keep the quorums
/// of Galera, Consul and the swarm. A reachable node must also have no inconsistent data.
///
/// `isolated` means that the node cannot be voting: it is powered off, or a recovery excluded it.
/// `lose_after` accepts data loss in two cases: the others are stopped at exactly that seqno, or
/// the node is unreachable and was ahead of the cluster.
std::optional<RemovalRefusal> check_removal(const View& view, const NodeId& node, bool isolated,
                                            std::optional<std::int64_t> lose_after = {});

/// Checks only the quorums of Consul and the swarm, for a machine that has no data.
std::optional<RemovalRefusal> check_vote_removal(const View& view, const NodeView& node);

/// Returns why replacing or removing `node` cannot start, or nullopt. A member of the Primary
/// Component hands over its votes and stops cleanly before check_removal() applies to it, so it
/// only needs the other nodes to be serving.
std::optional<RemovalRefusal> check_retirement(const View& view, const NodeView& node,
                                               std::optional<std::int64_t> lose_after = {});

/// Returns the name of the machine that `skep replace` orders for `node`. An active member gets a
/// successor beside it. Any other machine is destroyed first, and the new one takes its name.
NodeId replacement_name(const NodeView& node);

}  // namespace skep::coordinator
