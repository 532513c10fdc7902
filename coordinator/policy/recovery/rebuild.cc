// When may `skep rebuild` start, and what does the ledger record of it?
//
// A rebuild stops the cluster, erases the state of Docker and Consul on every node, and starts it
// again. The database's files are kept. The erasure must reach all nodes or none: a Consul server
// that kept its Raft state would not belong to the group that the others form. A rebuild therefore
// starts only with all nodes online, and with no other change of the cluster unfinished.

#include "coordinator/policy/recovery/rebuild.h"

#include <algorithm>
#include <string>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/security/rotation.h"

namespace skep::coordinator {
namespace {

Error refuse_rebuild(ReasonCode reason, const std::string& problem, Explanation explanation) {
  return refusal(reason, "cannot rebuild: " + problem + ". Nothing was changed",
                 std::move(explanation));
}

/// Returns the name of a node that only one of skep.yaml and the cluster has, or "".
std::string added_or_removed_node(const PolicyInput& input) {
  for (const NodeConfig& node : input.config.nodes) {
    if (node.listing == Listing::Deleted || !has_agent(input.state, node.name))
      return node.name.value;
  }
  return unlisted_node_names(input);
}

}  // namespace

std::optional<Error> find_rebuild_conflict(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const auto is_installed = [&](const NodeState& node) { return has_agent(state, node.name); };
  if (std::ranges::none_of(input.fleet.nodes, is_installed))
    return refuse_rebuild(Reason::ClusterNotCreated, "no node is set up", {.fix = {"skep up"}});
  if (const Operation* operation = current_operation(state)) {
    return refuse_rebuild(
        Reason::OperationInProgress,
        "operation " + std::to_string(operation->id) + " (" + operation->title + ") is unfinished",
        {.fix = {"skep operation resume  # finish it", "skep operation abort  # or stop it"}});
  }
  if (const std::string node = added_or_removed_node(input); !node.empty()) {
    return refuse_rebuild(Reason::NodeListChanged, input.config.path + " adds or removes " + node,
                          {.cause = "A rebuild keeps the machines as they are.",
                           .fix = {"Undo that edit, and apply it with `skep up` afterwards."}});
  }
  if (const std::string names = paused_node_names(input); !names.empty()) {
    return refuse_rebuild(Reason::NodePaused, "`skep pause` is in effect on " + names,
                          {.fix = {"skep resume " + names}});
  }
  if (const auto scope = unfinished_scope(state)) {
    return refuse_rebuild(Reason::RotationUnfinished, "a rotation is unfinished",
                          {.fix = {"skep rotate " + std::string(protocol::to_string(*scope))}});
  }
  return std::nullopt;
}

std::optional<Error> find_rebuild_obstacle(const PolicyInput& input) {
  if (auto conflict = find_rebuild_conflict(input)) return conflict;
  for (const NodeState& node : input.fleet.nodes) {
    const bool follows_our_specs = node.phase == Phase::Online && node.hello && !node.refused;
    if (follows_our_specs) continue;
    const std::string& name = node.name.value;
    return refuse_rebuild(
        Reason::NodeUnreachable, name + " is not online",
        {.cause = "Once it is stopped, the cluster can only start again with all of its nodes.",
         .fix = {"skep why " + name, "skep replace " + name + "  # if it is lost for good"}});
  }
  return std::nullopt;
}

FactUpdates begin_erasure(const PolicyInput& input) {
  // Each erasure needs a number that no agent has seen, but a restored ledger may not know the last
  // one. Each number reaches the agents in a spec whose generation is at least as high.
  Generation newest = input.state.get(fact::kGeneration);
  for (const NodeState& node : input.fleet.nodes)
    newest = std::max(newest, node.hello->persistent_state.generation);
  return {{fact::kErasure, newest + 1},
          {fact::kGeneration, newest},
          {fact::kRebuilding, true},
          {fact::kRebuildToken, input.request.token()}};
}

FactUpdates facts_after_erasure(const Config& config, const Facts& facts) {
  FactUpdates updates{{fact::kErasure, kUnset},
                      {fact::kSwarmKind, config.swarm},
                      {fact::kQuorumRecovery, kUnset},
                      {fact::kUnconfirmedRecoveries, kUnset},
                      {fact::kConsulRecoveryResult, kUnset},
                      {fact::kSwarmRecoveryResult, kUnset},
                      {fact::kSwarmForcedEpoch, kUnset}};
  for (const auto& [system, version] : facts.all(fact::kEngineVersion))
    updates.unset(fact::kEngineVersion.of(system));
  return updates;
}

FactUpdates end_erasure(const PolicyInput& input) {
  const bool erased = input.state.has(fact::kErasure);
  auto updates = erased ? facts_after_erasure(input.config, input.state.facts) : FactUpdates{};
  // After `skep down`, the next `skep rebuild` is a new one.
  if (!erased || !input.request.brings_up()) updates.unset(fact::kRebuilding);
  return updates;
}

std::optional<Decision> end_rebuild(const PolicyInput& input) {
  const ClusterState& state = input.state;
  if (!state.has(fact::kRebuilding) || !is_gate_open(state, fact::kBootstrapGate))
    return std::nullopt;
  // An excluded node may be unable to rejoin until the operator acts, so it is not waited for.
  const auto is_back = [&](const NodeState& node) {
    return is_excluded(state, node.name) ||
           (is_member(state, node.name) && verified_stage(node, true) == protocol::Stage::Serving);
  };
  if (!std::ranges::all_of(input.fleet.nodes, is_back)) return std::nullopt;
  return Decision{.entries = {Put{{{fact::kRebuilding, kUnset}}}},
                  .event = EventKind::RebuildCompleted,
                  .message = "Docker, the swarm and Consul have been rebuilt"};
}

RebuildView build_rebuild_view(const PolicyInput& input) {
  return {.unfinished = input.state.has(fact::kRebuilding),
          .erasing = input.state.has(fact::kErasure),
          .pending = is_rebuild_pending(input),
          .refusal = find_rebuild_obstacle(input)};
}

}  // namespace skep::coordinator
