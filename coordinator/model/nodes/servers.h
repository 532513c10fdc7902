// Counts the servers: the voters of Consul and the managers of the swarm. A new cluster's servers
// are the first nodes of each zone. policy/maintenance/server_roles.h moves the role as nodes come
// and go.

#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

#include "common/ids.h"

namespace skep::coordinator {

/// Returns how many servers a cluster should have: an odd number up to `limit`, which is
/// Config::max_servers. A cluster of two has two servers, because demoting one while shrinking from
/// three would break the quorum.
constexpr std::size_t server_count(std::size_t nodes, std::size_t limit) {
  if (nodes <= 2) return nodes;
  const std::size_t odd = nodes % 2 == 1 ? nodes : nodes - 1;
  return std::min(odd, limit);
}

/// Returns how many of `nodes` are servers now. The items have a `server` flag.
template <typename Nodes>
std::size_t count_servers(const Nodes& nodes) {
  return static_cast<std::size_t>(
      std::ranges::count_if(nodes, [](const auto& node) { return node.server; }));
}

struct Survivors {
  std::size_t total = 0;          // All servers, including the missing ones.
  std::vector<NodeId> remaining;  // In node order.

  bool has_quorum() const { return 2 * remaining.size() > total; }
  /// If true, the first remaining server must restart Consul and the swarm alone.
  bool needs_quorum_recovery() const { return !has_quorum() && !remaining.empty(); }
};

/// Returns the servers that are not `missing`. `nodes` is in node order; its items have a `name`.
template <typename Nodes>
Survivors surviving_servers(const Nodes& nodes, std::span<const NodeId> missing) {
  Survivors found{.total = count_servers(nodes), .remaining = {}};
  for (const auto& node : nodes) {
    if (node.server && std::ranges::count(missing, node.name) == 0)
      found.remaining.push_back(node.name);
  }
  return found;
}

}  // namespace skep::coordinator
