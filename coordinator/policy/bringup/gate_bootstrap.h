// Chooses the node and the position (state UUID and seqno) from which Galera is bootstrapped
// (galera.md 2.5). Each attempt has a number, its epoch, and is recorded as an intent in the ledger
// (the coordinator's database) before it starts.
//
// A bootstrap loses transactions if another node has newer data or is already Primary. Missing
// information therefore defers it, and anything that contradicts the ledger needs the operator.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "coordinator/model/policy_input.h"
#include "coordinator/policy/bringup/positions.h"
#include "coordinator/policy/recovery/divergence.h"

namespace skep::coordinator {

/// What the ledger and the request contribute to the choice.
struct BootstrapHistory {
  Epoch epoch = 0;
  /// The pinned UUID, which the first bootstrap recorded and all data must have. Empty until then.
  std::string state_uuid;
  /// The high-water mark: the highest seqno that was ever seen committed, or -1.
  std::int64_t highest_seqno = -1;
  /// The operator accepts losing the transactions after this seqno (--lose-after).
  std::optional<std::int64_t> lose_after = {};
  /// The nodes that belong to the cluster but are missing from skep.yaml, separated by spaces.
  std::string unlisted_nodes;
  /// The command to suggest in messages.
  std::string command = "skep up";
  /// The member that `skep down` stopped last.
  NodeId last_stopped;
  /// The node that was chosen for the latest bootstrap attempt, if any.
  NodeId last_bootstrap_node;
};

struct BootstrapSource {
  NodeId node;
  std::optional<Position> from;  // nullopt: from an empty data directory.
};

struct BootstrapDecision {
  Gate gate;  // Whether to proceed. If it is open, either `source` or `primary` is set.
  std::optional<BootstrapSource> source;
  std::optional<NodeId> primary;  // Already Primary: the others join it without a bootstrap.
  std::string message;            // Explains the choice, for the event log.
  Divergence divergence;
};

/// Chooses the highest seqno with the pinned UUID, or the first data node of a new cluster.
///
/// Waits until all `nodes` (at least one) have reported and no member is running. Refuses if a node
/// has unknown data or another UUID, if none has usable data, if the best seqno is below the
/// high-water mark, or if diverged nodes both have client writes.
BootstrapDecision choose_bootstrap_node(const BootstrapHistory& history,
                                        std::span<const RecoveredPosition> nodes);

/// Returns a refusal if no UUID is pinned, but a node has data that our own bootstrap did not
/// create. Either the ledger is an old copy, or the data was put there by hand.
std::optional<Gate> check_unknown_data(const BootstrapHistory& history,
                                       std::span<const RecoveredPosition> nodes);

/// Return the messages for Reason::UnknownPrimary and Reason::MemberUuidMismatch, with the fix.
std::string describe_unknown_primary(const NodeId& node, const std::string& uuid);
std::string describe_uuid_mismatch(const NodeId& node, const std::string& uuid,
                                   const std::string& pinned);

/// Returns a BootstrapHistory in which only the fields that come from the ledger are set.
BootstrapHistory bootstrap_history(const ClusterState& state);

/// Returns the epoch of a bootstrap or recovery intent.
Epoch intent_epoch(const Intent& intent);

/// Returns the epoch's bootstrap intent, in any state, or null.
const Intent* bootstrap_intent(const ClusterState& state, Epoch epoch);

}  // namespace skep::coordinator
