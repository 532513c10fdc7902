// Gate before `seeded`: who seeds, from what, after a census of every node; or why nobody may.
//
// The rules are those of galera.md 2.5.  Seeding beside data, beside a running
// Primary or behind what was committed loses rows, so whatever is not understood
// holds the seed back, and what contradicts the ledger needs a person.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "coordinator/model/policy_input.h"
#include "coordinator/policy/divergence.h"
#include "coordinator/policy/positions.h"

namespace skep::coordinator {

/// What the ledger knows of the history.
struct BootstrapHistory {
  Epoch epoch = 0;
  std::string state_uuid;  // pinned; empty: never seeded
  std::int64_t highest_seqno = -1;
  std::optional<std::int64_t> lose_after = {};  // Request's
  std::string unlisted_nodes;                          // nodes that skep.yaml lacks
  std::string command = "skep up";              // that goes on with this
  NodeId last_stopped;                          // of the last `down`
  NodeId last_bootstrap_node;                           // of an epoch before this one
};

struct BootstrapSource {
  NodeId node;
  std::optional<Position> from;  // nothing: an empty directory
};

struct BootstrapDecision {
  Gate gate;  // open: seed as said, or nothing to seed
  std::optional<BootstrapSource> source;
  std::optional<NodeId> primary;  // runs already: nobody seeds, everybody joins it
  std::string message;
  Divergence divergence;
};

BootstrapDecision choose_bootstrap_node(const BootstrapHistory& history, std::span<const RecoveredPosition> nodes);

/// Where no state UUID was ever pinned, only the node that began to seed may hold anything: a
/// ledger that was put back from before the cluster's first seed ended, or data brought by hand.
std::optional<Gate> check_unknown_data(const BootstrapHistory& history, std::span<const RecoveredPosition> nodes);

/// What a person may do about a node that is Primary in another history than the pinned one.
std::string describe_uuid_mismatch_fix(const NodeId& node);

BootstrapHistory bootstrap_history(const ClusterState& state);

/// Returns the epoch of a bootstrap or recovery intent.
Epoch intent_epoch(const Intent& intent);

/// The seed of this epoch, open or ended; null: none was begun.
const Intent* bootstrap_intent(const ClusterState& state, Epoch epoch);

}  // namespace skep::coordinator
