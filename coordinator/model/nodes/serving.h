// Decides whether a member (a node's MariaDB server) is serving clients (galera.md 0.7).
//
// `state_uuid` is the Galera cluster UUID that was recorded at the first bootstrap. The predicates
// use the latest health sample. They are false if the agent is offline or reports another UUID.
// Those about data and queries are also false for an arbitrator.

#pragma once

#include <cstdint>
#include <string>

#include "coordinator/model/nodes/fleet.h"

namespace skep::coordinator {

/// A summary of all members whose agents are online.
struct Membership {
  std::uint32_t primary_count = 0;  // Members in a Primary Component.
  std::int64_t highest_seqno = -1;  // The highest seqno of a Synced member, or -1 if there is none.
  std::uint32_t arbitrators_joined = 0;  // Running arbitrators that have joined since they started.
  std::uint32_t arbitrators_seen = 0;    // The fewest in the view of a member that accepts queries.
};

Membership membership(const Fleet& fleet, const std::string& state_uuid);

/// Returns true if the member is more than kMaxServingLag write sets behind the most advanced one.
bool is_lagging(const protocol::Health& health, const Membership& members);

/// Returns whether the member is Synced in the Primary Component.
bool is_synced(const NodeState& node, const std::string& state_uuid);

/// Returns whether the member responds from within the Primary Component, in any state.
bool holds_data(const NodeState& node, const std::string& state_uuid);

/// Like holds_data(), but also requires wsrep_ready. That includes donors and excludes joiners.
bool accepts_queries(const NodeState& node, const std::string& state_uuid);

/// Returns whether the node itself reports that its member is not running. That is false for an
/// offline node, whose member may be running.
bool reports_member_down(const NodeState& node);

/// Returns whether the node is an arbitrator that votes in the serving members' view. Only they can
/// confirm that, and only by number, so during a replacement both arbitrators must be in it.
bool is_arbitrating(const NodeState& node, const Membership& members);

/// Returns why the member is not serving ("MariaDB is not running"), or "" if it is serving.
/// An arbitrator is serving while it votes.
std::string describe_not_serving(const NodeState& node, const Membership& members,
                                 const std::string& state_uuid);

}  // namespace skep::coordinator
