// Decides whether to accept a spec from a coordinator, and which reconcilers a new spec affects.
//
// Fencing keeps a replaced coordinator or a delayed message from changing the node. It compares the
// term, ledger instance and generation (common/ids.h) with those of the last accepted spec.

#pragma once

#include <optional>
#include <set>
#include <string>

#include "common/result.h"
#include "protocol/messages.h"

namespace skep::agent {

/// Returns the state that must be persisted before the agent acts on `assign`.
///
/// Fails with Code::Refused and one of the reasons MalformedMessage, WrongNode, WrongCluster,
/// StaleTerm, TermConflict (the same term from another ledger instance), StaleGeneration,
/// LedgerOutdated (the spec predates a restore, or a standby has missed a change),
/// AgentStateUnreadable (the node has lost its term, and `assign` does not confirm it) or
/// InvalidSpec. See protocol/README.md.
Result<protocol::PersistentState> accept_assign(const protocol::PersistentState& state,
                                                const NodeId& self, const protocol::Assign& assign);

/// Returns what the last accepted spec shows of a state that was lost. That excludes the term.
protocol::PersistentState rebuild_state(const protocol::NodeSpec& stored);

/// Fails with Reason::WrongNode unless `spec` is addressed to `self` and lists it as a peer.
Result<void> check_addressee(const NodeId& self, const protocol::NodeSpec& spec);

/// Returns the names of the reconcilers whose input differs between two specs, or nullopt if all
/// may be affected. Raising the target stage affects none: those of the new stages are due anyway.
std::optional<std::set<std::string>> affected_reconcilers(const protocol::NodeSpec& before,
                                                          const protocol::NodeSpec& after);

}  // namespace skep::agent
