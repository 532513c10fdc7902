// The proxies that reach the Primary Component converge on one writer, which is writable if any
// member is. No proxy keeps sending clients to a member outside the Primary Component. Neither rule
// depends on the coordinator or on Consul.

#include <algorithm>
#include <tuple>
#include <utility>

#include "common/strings.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

/// Allows for Galera's failure detection, three probes that time out, a vote and an election.
constexpr Duration kMaxRoutingDelay{25'000};
constexpr Duration kRoutingCheckInterval{1'000};

using Routers = std::vector<const SimMachine*>;

Routers routing_machines(const WorldState& world) {
  Routers routers;
  for (const auto& [node, machine] : world.machines) {
    const auto& spec = machine->spec();
    if (world.agents.at(node)->is_running() && spec && !spec->down &&
        !spec->galera.state_uuid.empty())
      routers.push_back(machine.get());
  }
  return routers;
}

std::string describe_route_outside_primary(const WorldState& world, const SimMachine& router) {
  for (const auto* port : {&router.proxy().writer, &router.proxy().reader}) {
    for (const NodeId& target : proxy_targets(*port)) {
      if (world.galera.is_listening(target) && !world.galera.is_synced(target) &&
          world.links().reaches_client_port(router.node(), target))
        return router.node().value + " forwards to " + target.value + ", which is not serving";
    }
  }
  return "";
}

/// `routers` reach the Primary Component, and have the same peers in their specs.
std::string describe_wrong_writer(const WorldState& world, const Routers& routers,
                                  const NodeId& writer) {
  const std::vector<protocol::Peer>& peers = routers.front()->spec()->peers;
  const auto is_candidate = [&](const protocol::Peer& peer) {
    return world.is_writable(peer.node) && !peer.drained;
  };
  if (std::ranges::none_of(peers, is_candidate)) return "";
  // It takes a majority to declare the writer unreachable, and the writer can reach itself.
  if (world.links().is_client_port_blocked(writer) && 2 * (routers.size() - 1) <= peers.size())
    return "";
  const auto chosen = std::ranges::find(peers, writer, &protocol::Peer::node);
  if (chosen == peers.end() || !is_candidate(*chosen))
    return "the writer is \"" + writer.value + "\" although a better member exists";
  const auto trusted = split(world.galera.variables(writer).proxy_networks, ',');
  for (const SimMachine* router : routers) {
    // After a change to `client.publish: false`, a proxy may still await its removal.
    const bool must_forward = router->spec()->is_published() && router->runs_proxy() &&
                              !router->spec()->self().drained &&
                              contains(trusted, router->address());
    if (must_forward && proxy_targets(router->proxy().writer) != std::vector{writer})
      return router->node().value + " does not forward to the writer " + writer.value + " alone";
  }
  return "";
}

class OneWriter : public Checker {
 public:
  std::string_view name() const override { return "one-writer"; }

  std::string check(const WorldState& world) override {
    if (world.now - checked_at_ < kRoutingCheckInterval) return "";
    const std::string problem = describe_problem(world);
    Circumstances current{problem, world.links().isolated(), 0};
    for (const auto& [node, agent] : world.agents) std::get<2>(current) += agent->run_id();
    // After a long gap between checks, the problem may be another one of the same kind.
    const bool gap = world.now - std::exchange(checked_at_, world.now) > kMaxRoutingDelay / 2;
    if (std::exchange(circumstances_, current) != current || gap) since_ = world.now;
    return world.now - since_ > kMaxRoutingDelay ? problem : "";
  }

 private:
  /// The problem, the partition, and a number that changes whenever an agent restarts.
  using Circumstances = std::tuple<std::string, std::set<NodeId>, std::uint64_t>;

  std::string describe_problem(const WorldState& world) {
    Routers routers = routing_machines(world);
    for (const SimMachine* router : routers) {
      if (auto text = describe_route_outside_primary(world, *router); !text.empty()) return text;
    }
    const ReplicatedTables* tables = world.galera.primary_tables();
    if (tables == nullptr || !tables->routing.exist || is_damaged(tables->routing)) return "";
    const Component& primary = *world.galera.primaries().front();
    std::erase_if(routers, [&](const SimMachine* router) {
      return router->spec()->galera.state_uuid != primary.uuid ||
             std::ranges::none_of(primary.view, [&](const NodeId& member) {
               return world.galera.can_commit(member) &&
                      world.links().connected(router->node(), member);
             });
    });
    const auto has_current_peers = [&](const SimMachine* router) {
      const protocol::NodeSpec& spec = *router->spec();
      return spec.peers == routers.front()->spec()->peers &&
             std::ranges::all_of(primary.view,
                                 [&](const NodeId& node) { return spec.has_peer(node); });
    };
    if (routers.empty() || !std::ranges::all_of(routers, has_current_peers)) return "";
    ++check_count_;
    return describe_wrong_writer(world, routers, tables->routing.record.writer);
  }

  Circumstances circumstances_;
  Tick since_{};
  Tick checked_at_{};
};

}  // namespace

std::unique_ptr<Checker> check_one_writer() {
  return std::make_unique<OneWriter>();
}

}  // namespace skep::sim
