// Parting: two branches of one history.
//
// Galera may go back to members that had not seen all: when those who went on without the rest were
// all started again before the group found itself.  Whoever stood further is ended, and only it
// still has what clients were told (agent/clients/database.h, Ahead).  A seed from there is right;
// and whoever followed the group has, under the next numbers, something else than the seeder.
//
// A member that ended in a schema change is a branch of its own: it may have that change, and no
// number says so (galera.md 2.7).

#pragma once

#include <span>
#include <string>
#include <vector>

#include "common/ids.h"
#include "coordinator/policy/positions.h"

namespace skep::coordinator {

struct Divergence {
  std::vector<NodeId> force_sst;       // they join by a whole copy
  bool force_sst_on_excluded = false;      // and so do those without whom a recovery goes on
  std::int64_t last_common = -1;  // the last number that means the same everywhere; -1: no parting
  std::string conflict;               // both branches have rows of clients, in words; empty: go on
};

/// What a seed from `seeder` means for the others, whose positions are known.
Divergence find_divergence(const RecoveredPosition& bootstrap_node, std::span<const RecoveredPosition> nodes);

/// An earlier seed left it to join by a whole copy, and it has not joined since: what it has is of
/// the other branch, however many epochs that takes.
bool needs_forced_sst(const ClusterState& state, const NodeId& node);

}  // namespace skep::coordinator
