// Recovery: after an outage of all members the cluster is seeded once more, in a new epoch, from
// the highest position that is found (galera.md 2.5).
//
// A RecoveryIntent records it in the ledger.  In the same transaction the bootstrap gate is
// closed and nobody is a member any more.  Each member that runs without a Primary is stopped in
// order first, so that nothing moves on while positions are found; from there on the rules of every
// seed hold.  Nothing is removed anywhere.
//
// A node that is left out may come back with rows that nobody else has, find the others by itself
// and take what it lacks from a position that means something else by now: all would be Synced and
// different.  So a recovery without a node gives the group another name, which that one does not
// know, and it joins only after it has been told that, if it is not ahead.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/time.h"
#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// Every node is there and nobody is Primary for so long: no group forms by itself any more.  A
/// member that finds none gives up after 34 s and is started again (galera.md 1.3); twice that.
inline constexpr Duration kPrimaryRestoreTimeout{70'000};
/// Where no last view is held by all of its members any more none comes back; some samples of it.
inline constexpr Duration kUnrestorableViewTimeout{10'000};

/// The open one; null: none is under way.
const Intent* open_recovery(const ClusterState& state);

/// Whom it leaves out, in the YAML of today or not.
const std::vector<NodeId>& excluded_nodes(const Intent& recovery);

/// The recovery under way goes on without this node.
bool is_excluded_by_open_recovery(const ClusterState& state, const NodeId& node);

/// It was left out by a recovery and has not joined since: its data may be of another branch of the
/// same history, and is no candidate for any seed.
bool is_excluded(const ClusterState& state, const NodeId& node);

/// It was left out, was not ahead, and has been told to join: it may have done so while no
/// coordinator ran.  With the end of this `join` it is left out no more, as all it has is the
/// group's.
bool is_readmitted(const ClusterState& state, const NodeId& node);

/// This member is to stop: it serves nobody, and where it stands must be known first.
bool is_fenced(const PolicyInput& input, const NodeState& node);

/// The present epoch is that of a recovery which has its Primary: what is left is to join.
bool is_recovery_complete(const PolicyInput& input);

/// Whether one may begin now, as the request asks for it; what it waits for, or why it must not.
Gate gate_recovery(const PolicyInput& input);

/// "skep recover --missing sw3", for `nodes` like "sw3 sw4".  Of a host of a person's own it has to
/// be said that it is off, too.
std::string recover_command(ProviderKind provider, const std::string& nodes);

/// Why `up` gets no further though nothing moves: an outage of all that it may not mend by itself.
std::optional<Error> check_outage(const PolicyInput& input);

/// Asked for; or by itself, where the YAML allows that, nobody is left out and nothing else helps.
std::optional<Decision> begin_recovery(const PolicyInput& input);
/// Who was left out speaks before anybody has seeded: it is asked where it stands like the others,
/// in a new epoch.
std::optional<Decision> readmit_returned_nodes(const PolicyInput& input);
/// The gate `seeded` has opened again.
std::optional<Decision> end_recovery(const PolicyInput& input);

/// For a node that was left out: it is stopped and says where it stands before it may join; who
/// holds what the cluster went on without never does by itself.
Gate gate_excluded(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
