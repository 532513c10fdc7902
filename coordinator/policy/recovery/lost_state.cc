// When may a node with damaged state take it from the others again?
//
// A voter that forgets its state also forgets what it has promised. That is harmless only if the
// others can do without its word. This applies to two kinds of state:
//
// - Its copy of the Raft state of Consul or the swarm. A server (a node that votes in both) whose
//   service cannot start may set that copy aside, and join again.
// - Its term, the number by which an agent rejects a coordinator that has been superseded.

#include "coordinator/policy/recovery/lost_state.h"

#include <algorithm>

#include "common/reasons/docker.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/recovery/recovery_state.h"

namespace skep::coordinator {
namespace {

/// Returns whether the node's service keeps failing, or the node is carrying out the reset.
/// A node keeps the consent while it works, because a new spec would interrupt the reset.
bool needs_reset(const NodeState& node, protocol::RaftGroup group) {
  const bool is_consul = group == protocol::RaftGroup::Consul;
  const auto& sent = node.spec.sent;
  const bool has_consent = sent && (is_consul ? sent->consul.may_reset : sent->swarm.may_reset);
  const ReasonCode failure = is_consul ? Reason::ConsulCrashLoop : Reason::SwarmComponentFailed;
  return node.phase == Phase::Online &&
         std::ranges::any_of(node.reconcilers, [&](const auto& entry) {
           const protocol::Report& report = entry.second.report;
           const bool may_be_resetting =
               has_consent && report.state == protocol::ReconcilerState::Working;
           return report.reason == failure || may_be_resetting;
         });
}

/// Returns whether the agent has lost its term, and has not accepted a spec since.
bool awaits_term(const NodeState& node) {
  return node.hello && node.hello->persistent_state.has_lost_term() &&
         node.spec.acked_generation == 0;
}

}  // namespace

bool may_reset_state(const PolicyInput& input, const NodeState& node, protocol::RaftGroup group) {
  // One node at a time, so that the majority that is counted below does not reset as well.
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
  // Raft's leader has every committed entry (Leader Completeness), so the node's copy holds nothing
  // that is needed. The majority is of all servers, so the group goes on while the node is away.
  const bool others_have_majority = 2 * voters > count_servers(input.fleet.nodes);
  return has_leader && others_have_majority;
}

bool may_relearn_term(const PolicyInput& input, const NodeState& node) {
  if (!awaits_term(node)) return false;
  // The agent can no longer tell an old coordinator from the current one, so the others vouch for
  // us. If a newer one had reached a majority, at least half of the others would reject our specs.
  std::size_t witnesses = 0;
  std::size_t online = 0;
  for (const NodeState& other : input.fleet.nodes) {
    if (awaits_term(other) || is_excluded(input.state, other.name) ||
        is_retiring(input.state, other.name))
      continue;
    ++witnesses;
    if (other.phase == Phase::Online && !other.refused) ++online;
  }
  // Without witnesses, as in a cluster of one, there is nobody to ask.
  return witnesses == 0 || 2 * online > witnesses;
}

}  // namespace skep::coordinator
