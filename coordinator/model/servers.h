// Servers: which of the nodes are Consul servers and swarm managers, and who of them goes on alone
// where the majority is left out.  Pure.

#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

#include "common/ids.h"

namespace skep::coordinator {

/// Consul servers and swarm managers: an odd number, five at most.
inline constexpr std::size_t kMaxServers = 5;

/// How many, from the first on: an odd number of them, five at most.  Of two both: where there were
/// three, one who loses its role would take the majority along.
constexpr std::size_t server_count(std::size_t nodes) {
  if (nodes <= 2) return nodes;
  const std::size_t odd = nodes % 2 == 1 ? nodes : nodes - 1;
  return std::min(odd, kMaxServers);
}

struct Survivors {
  std::size_t total = 0;       // servers, before
  std::vector<NodeId> remaining;  // of them, in the order of the YAML

  bool has_quorum() const { return 2 * remaining.size() > total; }
  /// The first goes on alone.
  bool needs_quorum_recovery() const { return !has_quorum() && !remaining.empty(); }
};

/// `nodes`: things with a `name`, in the order of the YAML.
template <typename Nodes>
Survivors surviving_servers(const Nodes& nodes, std::span<const NodeId> missing) {
  Survivors found{.total = server_count(nodes.size()), .remaining = {}};
  for (std::size_t i = 0; i < found.total; ++i) {
    const NodeId& name = nodes[i].name;
    if (std::ranges::find(missing, name) == missing.end()) found.remaining.push_back(name);
  }
  return found;
}

}  // namespace skep::coordinator
