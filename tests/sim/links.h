// Tracks which machines can reach each other. See network.h for their links to the coordinator.
//
// There is at most one partition, with two sides. One-way loss is not modeled, because it has the
// same effect on protocols that acknowledge every message.

#pragma once

#include <algorithm>
#include <set>
#include <utility>

#include "common/ids.h"
#include "common/time.h"

namespace skep::sim {

class Links {
 public:
  bool connected(const NodeId& a, const NodeId& b) const {
    return isolated_.contains(a) == isolated_.contains(b);
  }
  /// Separates these machines from all others. An empty set heals the partition.
  void partition(std::set<NodeId> isolated) { isolated_ = std::move(isolated); }
  bool is_intact() const { return isolated_.empty() && frozen_.empty(); }
  const std::set<NodeId>& isolated() const { return isolated_; }

  /// Marks the node's database member as frozen (`docker pause`). An empty ID unfreezes it.
  void freeze(const NodeId& node) { frozen_ = node; }
  bool is_frozen(const NodeId& node) const { return !frozen_.empty() && node == frozen_; }
  /// Like connected(), but a frozen member cannot communicate.
  bool members_connected(const NodeId& a, const NodeId& b) const {
    return connected(a, b) && (a == b || (!is_frozen(a) && !is_frozen(b)));
  }

  /// Drops the connections from other machines to the node's member. Replication continues.
  void block_client_port(const NodeId& node, bool blocked) {
    blocked_.erase(node);
    if (blocked) blocked_.insert(node);
  }
  bool is_client_port_blocked(const NodeId& node) const { return blocked_.contains(node); }
  /// Whether a client on `from` gets a response, which may be a refusal, from the member on `to`.
  bool reaches_client_port(const NodeId& from, const NodeId& to) const {
    return connected(from, to) && !is_frozen(to) && (from == to || !is_client_port_blocked(to));
  }

  /// Makes the node's link fail for 4 s of every 10. That is too short for Galera, Consul or the
  /// swarm to drop the node, so only probes and commits notice. An empty ID ends it.
  void set_flapping(const NodeId& node) { flapping_ = node; }
  const NodeId& flapping() const { return flapping_; }
  /// Returns for how much longer the flapping link stays down.
  Duration remaining_flap(Tick now) const {
    using namespace std::chrono_literals;
    const Duration remaining = 4s - now.time_since_epoch() % 10s;
    return flapping_.empty() ? Duration{0} : std::max(remaining, Duration{0});
  }

 private:
  NodeId flapping_;
  std::set<NodeId> blocked_;
  std::set<NodeId> isolated_;
  NodeId frozen_;
};

}  // namespace skep::sim
