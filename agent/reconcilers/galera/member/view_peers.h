// Matches the members of a Galera view (agent/clients/last_view.h) with the peers in the spec.

#pragma once

#include <string>
#include <vector>

#include "agent/clients/last_view.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::galera {

/// Returns the "ADDRESS:PORT" by which a view names the peer.
std::string client_address(const protocol::NodeSpec& spec, const protocol::Peer& peer);

/// Drops the removed machines from the evicted members of `view`.
/// A machine that was removed from the cluster has no overlay access, so nobody waits for it. If a
/// new peer has its address, evicted_peers() covers that peer.
void forget_removed_peers(const protocol::NodeSpec& spec, View& view);

/// Returns whether the published view names a current or evicted member that is not in skep.yaml.
bool has_unlisted_member(const protocol::NodeSpec& spec, const LastView& view);

/// Returns the peers outside the published view, including those no longer in skep.yaml. Empty
/// unless that view is this member's saved view.
std::vector<protocol::Peer> evicted_peers(const protocol::NodeSpec& spec, const LastView& view);

/// Returns the other members of the saved view, all of which are needed to restore it. If they are
/// unknown, returns all peers. Empty if there is no saved view or this member was evicted.
std::vector<protocol::Peer> view_peers(const protocol::NodeSpec& spec, const LastView& view);

}  // namespace skep::agent::galera
