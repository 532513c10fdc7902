#include "coordinator/policy/divergence.h"

#include <algorithm>

namespace skep::coordinator {
namespace {

Divergence find_rollback_divergence(const RecoveredPosition& bootstrap_node, std::span<const RecoveredPosition> nodes) {
  Divergence diverged;
  if (!bootstrap_node.ahead_of) return diverged;
  diverged.last_common = *bootstrap_node.ahead_of;
  for (const RecoveredPosition& node : nodes) {
    if (node.node == bootstrap_node.node || node.data != DataState::HasState || node.excluded) continue;
    const bool same_branch = node.ahead_of == bootstrap_node.ahead_of;
    // The group's own next number is its new view, which holds no rows.
    const std::int64_t rows = node.position.seqno - diverged.last_common - 1;
    if (!same_branch && (node.ahead_of || rows > 0)) {
      diverged.conflict = bootstrap_node.node.value + " stands at " + std::to_string(bootstrap_node.position.seqno) +
                    " and " + node.node.value + " at " + std::to_string(node.position.seqno) +
                    ", and only up to " + std::to_string(diverged.last_common) +
                    " do they hold the same: Galera let the group go on without what " +
                    bootstrap_node.node.value + " had committed. A person must say which is right: save " +
                    "what is wanted of the other, and take its data folder away";
      return diverged;
    }
    if (node.ahead_of || rows == 0) diverged.force_sst.push_back(node.node);
  }
  return diverged;
}

}  // namespace

Divergence find_divergence(const RecoveredPosition& bootstrap_node, std::span<const RecoveredPosition> nodes) {
  Divergence diverged = find_rollback_divergence(bootstrap_node, nodes);
  // Where the seeder itself was to join anew, those who were not are of the other branch.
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
