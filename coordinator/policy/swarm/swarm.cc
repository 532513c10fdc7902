#include "coordinator/policy/swarm/swarm.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "coordinator/model/swarm_kind.h"
#include "coordinator/policy/swarm/classic.h"
#include "coordinator/policy/swarm/native.h"

namespace skep::coordinator {

bool SwarmPolicy::has_raft_group(protocol::RaftGroup group) const {
  return std::ranges::count(raft_groups(), group) > 0;
}

const SwarmPolicy& swarm_policy(protocol::SwarmKind kind) {
  static const NativeSwarmPolicy native;
  static const ClassicSwarmPolicy classic;
  if (kind == protocol::SwarmKind::Classic) return classic;
  return native;
}

const SwarmPolicy& swarm_policy(const PolicyInput& input) {
  return swarm_policy(swarm_kind(input.config, input.state.facts));
}

bool has_voting_managers(const ClusterState& state) {
  return state.has(fact::kSwarmId) &&
         swarm_policy(state.get(fact::kSwarmKind)).has_raft_group(protocol::RaftGroup::Swarm);
}

bool is_swarm_gone(const PolicyInput& input) {
  // A swarm that is gone starts a new incarnation, which closes every gate and bootstraps Galera
  // again (plan.cc). That must not happen beside a member that may still be serving.
  const auto runs_member = [](const NodeState& node) {
    return node.health && node.health->galera.container_running;
  };
  return swarm_policy(input).is_lost(input) && std::ranges::none_of(input.fleet.nodes, runs_member);
}

Result<void> check_swarm_kind_unchanged(const Config& config, const Facts& facts) {
  const protocol::SwarmKind in_force = swarm_kind(config, facts);
  if (in_force == config.swarm) return {};
  return refusal(
      Reason::ImmutableSetting,
      fmt::format("cannot change swarm from {} to {} without a rebuild", to_string(in_force),
                  to_string(config.swarm)),
      {.cause = "The two kinds cannot share an overlay network, so all nodes must change at once.",
       .fix = {"skep rebuild  # stops the database for a few minutes, and keeps its rows",
               fmt::format("Or set `swarm: {}` in {}.", to_string(in_force), config.path)}});
}

}  // namespace skep::coordinator
