#include "agent/reconcilers/galera/member/view_peers.h"

#include <algorithm>
#include <iterator>

namespace skep::agent::galera {
namespace {

std::string strip_port(const std::string& address) {
  return address.substr(0, address.rfind(':'));
}

/// Returns the peers at `addresses` that are no longer in skep.yaml. They have no node name.
std::vector<protocol::Peer> unlisted_peers(const protocol::NodeSpec& spec,
                                           const std::vector<std::string>& addresses) {
  std::vector<protocol::Peer> all;
  for (const std::string& address : addresses) {
    const auto matches = [&](const protocol::Peer& peer) {
      return client_address(spec, peer) == address;
    };
    if (std::ranges::any_of(spec.peers, matches)) continue;
    all.push_back({.private_address = strip_port(address)});
  }
  return all;
}

}  // namespace

std::string client_address(const protocol::NodeSpec& spec, const protocol::Peer& peer) {
  return peer.private_address + ":" + std::to_string(spec.galera.client_port);
}

void forget_removed_peers(const protocol::NodeSpec& spec, View& view) {
  for (const protocol::Peer& peer : spec.removed_peers)
    std::erase(view.evicted, client_address(spec, peer));
}

bool has_unlisted_member(const protocol::NodeSpec& spec, const LastView& view) {
  if (!view.published) return false;
  return !unlisted_peers(spec, view.published->addresses).empty() ||
         !unlisted_peers(spec, view.published->evicted).empty();
}

std::vector<protocol::Peer> evicted_peers(const protocol::NodeSpec& spec, const LastView& view) {
  if (!view.is_current()) return {};
  std::vector<protocol::Peer> all = unlisted_peers(spec, view.published->evicted);
  std::ranges::copy_if(spec.peers, std::back_inserter(all), [&](const protocol::Peer& peer) {
    return !peer.excluded && !view.published->has(client_address(spec, peer));
  });
  return all;
}

std::vector<protocol::Peer> view_peers(const protocol::NodeSpec& spec, const LastView& view) {
  if (!view.saved || view.saved->members == 1 || view.is_evicted()) return {};
  const bool known = view.is_current();
  std::vector<protocol::Peer> all;
  if (known) all = unlisted_peers(spec, view.published->addresses);
  std::ranges::copy_if(spec.peers, std::back_inserter(all), [&](const protocol::Peer& peer) {
    if (peer.node == spec.node || peer.arbitrator) return false;
    return known ? view.published->has(client_address(spec, peer)) : !peer.excluded;
  });
  return all;
}

}  // namespace skep::agent::galera
