#include "coordinator/policy/recovery/divergence.h"

#include <fmt/format.h>

#include <algorithm>

namespace skep::coordinator {
namespace {

Divergence find_rollback_divergence(const RecoveredPosition& bootstrap_node,
                                    std::span<const RecoveredPosition> nodes) {
  Divergence diverged;
  if (!bootstrap_node.ahead_of) return diverged;
  diverged.last_common = *bootstrap_node.ahead_of;
  for (const RecoveredPosition& node : nodes) {
    if (node.node == bootstrap_node.node || node.data != DataState::HasState || node.excluded)
      continue;
    const bool same_branch = node.ahead_of == bootstrap_node.ahead_of;
    // The first seqno after the divergence is the new view, not a client's write.
    const std::int64_t rows = node.position.seqno - diverged.last_common - 1;
    if (!same_branch && (node.ahead_of || rows > 0)) {
      diverged.conflict = fmt::format(
          "cannot bootstrap: {} (seqno {}) and {} (seqno {}) have different transactions after "
          "seqno {}. Choose the node to keep. On the other, save the rows you need and move the "
          "data directory away",
          bootstrap_node.node.value, bootstrap_node.position.seqno, node.node.value,
          node.position.seqno, diverged.last_common);
      return diverged;
    }
    if (node.ahead_of || rows == 0) diverged.force_sst.push_back(node.node);
  }
  return diverged;
}

}  // namespace

Divergence find_divergence(const RecoveredPosition& bootstrap_node,
                           std::span<const RecoveredPosition> nodes) {
  Divergence diverged = find_rollback_divergence(bootstrap_node, nodes);
  // If the bootstrap node is on a branch of its own, every other node may differ from it.
  diverged.force_sst_on_excluded = bootstrap_node.interrupted_ddl || bootstrap_node.force_sst;
  for (const RecoveredPosition& node : nodes) {
    if (node.node == bootstrap_node.node || node.data != DataState::HasState) continue;
    const bool differs = diverged.force_sst_on_excluded || node.interrupted_ddl;
    if (differs && std::ranges::count(diverged.force_sst, node.node) == 0) {
      diverged.force_sst.push_back(node.node);
    }
  }
  return diverged;
}

bool needs_forced_sst(const ClusterState& state, const NodeId& node) {
  return state.has(fact::kForceSstEpoch.of(node)) && !state.has(fact::kMember.of(node));
}

}  // namespace skep::coordinator
