// The step that asks the agents to move the writer.
//
// The coordinator does not choose the writer: the agents agree on it through a row in the database
// (agent/routing/README.md). This step only puts a numbered request into their specs. The row keeps
// the number of the last request that was carried out, so a spec that is sent again moves nothing.

#include <algorithm>

#include "common/reasons/clients.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/operations/steps/support.h"

namespace skep::coordinator::operations {
namespace {

/// Long enough for Galera to evict a member that fails during the switchover.
constexpr Duration kSwitchoverTimeout{25'000};
constexpr Duration kMaxInspectionWait{5'000};

/// Every command makes the agents inspect their machines. On small ones that takes all the CPU time
/// for a moment, and the clients would wait several times as long for a handover.
bool is_inspecting(const NodeState& node) {
  return node.phase == Phase::Online && verified_stage(node, true) < protocol::Stage::Serving;
}

/// Returns whether the node sends no writes to a member other than `writer`, and holds none back.
/// An offline node is not waited for.
bool follows_writer(const NodeState& node, const NodeId& writer) {
  if (node.phase != Phase::Online || !node.health) return true;
  const protocol::RoutingStatus& routing = node.health->routing;
  const NodeId& target = routing.dns_only ? routing.dns_writer : routing.proxy_writer;
  return !routing.proxy_holding && (target.empty() || target == writer);
}

/// The agents would ignore a number that they have carried out. After `skep state adopt`, only they
/// know the last one.
std::uint64_t next_switchover_number(const StepInput& input) {
  std::uint64_t last = input.state.get(fact::kLastSwitchover);
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase == Phase::Online && node.health)
      last = std::max(last, node.health->routing.switchover);
  }
  return last + 1;
}

}  // namespace

/// The request is part of every spec for as long as this step is running.
Outcome move_writer(const StepInput& input) {
  const bool moved = current_writer(input.fleet, input.now.tick) == input.name;
  if (!moved && !has_step_begun(input)) {
    if (input.elapsed < kMaxInspectionWait && std::ranges::any_of(input.fleet.nodes, is_inspecting))
      return Wait{"waiting for the agents to inspect their machines"};
    return Record{{Put{{{fact::kLastSwitchover, next_switchover_number(input)}}}}};
  }
  const bool followed = std::ranges::all_of(
      input.fleet.nodes, [&](const NodeState& node) { return follows_writer(node, input.name); });
  // The old writer's transactions get time to finish. Once the writer has moved, the switchover has
  // succeeded, even if a proxy is late.
  const protocol::EndpointSpec& client = input.config.client;
  Duration handover = moved ? client.transaction_timeout : Duration{0};
  if (client.single_writer) handover += client.drain_timeout;  // They finish before it moves.
  const bool timed_out = input.elapsed > kSwitchoverTimeout + handover;
  if (moved && (followed || timed_out)) return Done{};
  if (!timed_out && !moved && client.single_writer)
    return Wait{"waiting for the writer's long transactions"};
  if (!timed_out) return Wait{"waiting for the proxies"};
  return Failed{{Code::TimedOut,
                 input.name.value + " did not become the writer",
                 Reason::SwitchoverFailed,
                 {.fix = {"skep why " + input.name.value}}}};
}

}  // namespace skep::coordinator::operations
