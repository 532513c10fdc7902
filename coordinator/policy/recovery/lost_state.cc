#include "coordinator/policy/recovery/lost_state.h"

#include <algorithm>

#include "common/reasons/docker.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/recovery/recovery_state.h"

namespace skep::coordinator {
namespace {

/// A node keeps the consent while it works, because a new spec would interrupt the reset.
bool needs_reset(const NodeState& node, protocol::RaftGroup group) {
  const bool is_consul = group == protocol::RaftGroup::Consul;
  const auto& sent = node.spec.sent;
  const bool has_consent = sent && (is_consul ? sent->consul.may_reset : sent->swarm.may_reset);
  return node.phase == Phase::Online &&
         std::ranges::any_of(node.reconcilers, [&](const auto& entry) {
           const protocol::Report& report = entry.second.report;
           return report.reason ==
                      (is_consul ? Reason::ConsulCrashLoop : Reason::SwarmComponentFailed) ||
                  (has_consent && report.state == protocol::ReconcilerState::Working);
         });
}

bool awaits_term(const NodeState& node) {
  return node.hello && node.hello->persistent_state.has_lost_term() &&
         node.spec.acked_generation == 0;
}

}  // namespace

bool may_reset_state(const PolicyInput& input, const NodeState& node, protocol::RaftGroup group) {
  const auto first = std::ranges::find_if(input.fleet.nodes, [&](const NodeState& entry) {
    return needs_reset(entry, group) && !is_paused(input.state, entry.name);
  });
  if (first == input.fleet.nodes.end() || first->name != node.name) return false;
  std::size_t voters = 0;
  bool has_leader = false;
  for (const NodeState& other : input.fleet.nodes) {
    if (other.name == node.name || other.phase != Phase::Online || !other.health) continue;
    if (other.server && is_voter(*other.health, group)) ++voters;
    has_leader = has_leader || is_leader(*other.health, group);
  }
  return has_leader && 2 * voters > count_servers(input.fleet.nodes);
}

bool may_relearn_term(const PolicyInput& input, const NodeState& node) {
  if (!awaits_term(node)) return false;
  std::size_t witnesses = 0;
  std::size_t online = 0;
  for (const NodeState& other : input.fleet.nodes) {
    if (awaits_term(other) || is_excluded(input.state, other.name) ||
        is_retiring(input.state, other.name))
      continue;
    ++witnesses;
    if (other.phase == Phase::Online && !other.refused) ++online;
  }
  return witnesses == 0 || 2 * online > witnesses;
}

}  // namespace skep::coordinator
