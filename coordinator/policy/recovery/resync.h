// The rules of `skep resync`, which replaces a member's data with a copy from a donor.

#pragma once

#include <optional>
#include <tuple>

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Returns whether the member's rows, accounts or schemas are known to differ from the others'.
bool is_known_to_differ(const NodeView& node);

/// Explains why the machine of a member that differs is not destroyed.
Error unique_rows_refusal(const NodeId& node, ReasonCode difference);

/// Fails with unique_rows_refusal() if one of `nodes` is reachable and has a condition that says
/// that it differs. `view` must have verdicts.
Result<void> check_no_unique_rows(const View& view, const std::vector<NodeId>& nodes);

/// Returns `requested`, or refuses if its data differs from the other members'. An empty ID leaves
/// the choice to the operation, which cannot see health conditions. It is resolved if needed.
Result<NodeId> avoid_differing_writer(const View& view, const NodeId& requested);

/// Returns a serving member that is not known to differ. Fails with Reason::NoResyncDonor if there
/// is none, or if only other members differ, because the operator may then want their data.
Result<NodeId> choose_resync_donor(const View& view, const NodeId& node);

/// Fails with Reason::NoSpaceToSetAside unless `copy` fits on the node with `reserve_percent` of
/// the volume left free. If it `discards` its data, that space counts as free.
Result<void> check_space_for_copy(const NodeState& node, Bytes copy, bool discards,
                                  std::uint64_t reserve_percent = 15);

/// Like check_space_for_copy(), for the data of `donor`.
Result<void> check_resync_space(const NodeState& node, const NodeState& donor, bool discards);

/// Returns the only member that may send `node` a state transfer, or an empty ID if any may.
NodeId required_donor(const ClusterState& state, const NodeId& node);

/// Returns whether `member` denies its agent's login during a resync, but is in the donor's view.
/// Such a member counts as present. Otherwise two members that have lost their accounts would each
/// prevent the repair of the other.
bool is_seen_by_resync_donor(const PolicyInput& input, const NodeState& member);

/// Orders the members that could send an SST, best first. Donating ends a running backup, blocks
/// the writer's commits for a moment, and keeps the backup node from starting its jobs.
std::tuple<bool, bool, bool> donor_drawbacks(const std::optional<protocol::Health>& health,
                                             bool is_writer);

}  // namespace skep::coordinator
