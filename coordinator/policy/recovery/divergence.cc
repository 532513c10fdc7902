// Which nodes cannot safely continue from their own data after this bootstrap?
//
// Galera assumes that the same state UUID and seqno mean the same rows. It sends a joiner only the
// write sets after its seqno (IST), so a difference below that seqno would stay forever. Such a
// node must take a full copy (SST) instead. divergence.h describes the two causes.

#include "coordinator/policy/recovery/divergence.h"

#include <fmt/format.h>

#include <algorithm>

namespace skep::coordinator {
namespace {

/// Handles a bootstrap node that was ahead of a cluster that Galera had restored. For example, A
/// and B reach seqno 86, and Galera then restores the cluster from C, at 25. That is `ahead_of` on
/// A and B, and the last common seqno. If A bootstraps, C's fate depends on its own seqno:
///
///   25 or less   It has a prefix of A's history, and joins as usual.
///   26           It used 26 for its new view, where A has a write. An SST loses nothing.
///   27 or more   Clients may have written to both branches. The operator must choose.
Divergence find_rollback_divergence(const RecoveredPosition& bootstrap_node,
                                    std::span<const RecoveredPosition> nodes) {
  Divergence diverged;
  // If only another node was ahead, no SST is forced here. Its agent then keeps it stopped
  // (Reason::DataAheadOfCluster).
  if (!bootstrap_node.ahead_of) return diverged;
  diverged.last_common = *bootstrap_node.ahead_of;
  for (const RecoveredPosition& node : nodes) {
    if (node.node == bootstrap_node.node || node.data != DataState::HasState || node.excluded)
      continue;
    const bool same_branch = node.ahead_of == bootstrap_node.ahead_of;
    // The first seqno after the divergence is the new view, not a client's write.
    const std::int64_t own_transactions = node.position.seqno - diverged.last_common - 1;
    // A node that was ahead at another seqno is on a third branch.
    const bool has_own_writes = !same_branch && (node.ahead_of || own_transactions > 0);
    if (has_own_writes) {
      diverged.conflict = fmt::format(
          "cannot bootstrap: {} (seqno {}) and {} (seqno {}) have different transactions after "
          "seqno {}. Choose the node to keep. On the other, save the rows you need and move the "
          "data directory away",
          bootstrap_node.node.value, bootstrap_node.position.seqno, node.node.value,
          node.position.seqno, diverged.last_common);
      return diverged;
    }
    // Galera has zeroed the UUID of a node that was ahead, so B in the example needs an SST too.
    // That loses nothing, because A is on the same branch and has the highest seqno.
    const bool has_only_the_new_view = own_transactions == 0;
    if (node.ahead_of || has_only_the_new_view) diverged.force_sst.push_back(node.node);
  }
  return diverged;
}

}  // namespace

Divergence find_divergence(const RecoveredPosition& bootstrap_node,
                           std::span<const RecoveredPosition> nodes) {
  Divergence diverged = find_rollback_divergence(bootstrap_node, nodes);
  // If the bootstrap node is on a branch of its own, every other node may differ from it. That
  // includes those that this recovery excludes. Unlike those excluded earlier, they are not in
  // `nodes`.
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
