#include "protocol/spec/node_spec.h"

#include <algorithm>

#include "common/check.h"

namespace skep::protocol {

const Peer& NodeSpec::self() const {
  const auto found =
      std::find_if(peers.begin(), peers.end(), [&](const Peer& peer) { return peer.node == node; });
  CHECK(found != peers.end(), "the spec does not list its own node among the peers");
  return *found;
}

bool NodeSpec::is_arbitrator() const {
  return std::ranges::any_of(
      peers, [&](const Peer& peer) { return peer.arbitrator && peer.node == node; });
}

bool NodeSpec::is_published() const {
  return std::ranges::all_of(peers, &Peer::published);
}

bool NodeSpec::has_peer(const NodeId& name) const {
  return std::ranges::find(peers, name, &Peer::node) != peers.end();
}

}  // namespace skep::protocol
