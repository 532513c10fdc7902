// Numbers the lasting changes to the ledger, so that the nodes can tell whether a standby's copy
// has missed one. See README.md.

#pragma once

#include <vector>

#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/policy_input.h"
#include "protocol/messages.h"

namespace skep::coordinator {

protocol::LedgerVersion ledger_version(const Facts& facts);

/// Returns false for a fact that changes all the time, and that a new coordinator learns again from
/// the nodes or can do without.
bool is_lasting(FactId fact);
bool has_lasting_change(const std::vector<Entry>& entries);

/// Returns the machines among which a standby needs a majority: those that are in the cluster.
std::vector<NodeId> witness_nodes(const ClusterState& state);

/// Returns whether most of those are online, and have accepted the ledger's term and revision.
/// From then on, no standby can take over with an earlier copy.
bool is_revision_acknowledged(const PolicyInput& input);

/// Returns whether machines may be ordered or powered off. No term fences the provider, so a
/// cluster with a standby first needs is_revision_acknowledged().
bool may_change_machines(const PolicyInput& input);

}  // namespace skep::coordinator
