// How do Consul and the swarm get a leader again, if a recovery goes on without most of their
// voters?
//
// Both use Raft, which cannot even remove a voter without a majority. The way out is to force one
// survivor to form a new group from its own state: Consul's peers.json, and Docker's
// --force-new-cluster. That is safe only because gate_recovery() has shown the missing nodes to be
// off. Galera's rows are in neither group, but its network depends on them.
//
// The invariant: no node is told to leave the swarm and rejoin until a survivor has reported that
// it forced a new one. The survivor may find a leader after all, and do nothing. Managers that left
// on the request alone would then destroy a working quorum.
//
// A server is a node that votes in both groups. A request is identified by its recovery's epoch.

#include "coordinator/policy/recovery/plan_quorum_recovery.h"

#include <algorithm>

#include "coordinator/model/nodes/servers.h"
#include "coordinator/policy/recovery/outage.h"
#include "coordinator/policy/swarm/swarm.h"

namespace skep::coordinator {
namespace {

using protocol::QuorumRecovery;
using protocol::QuorumRecoveryState;
using protocol::RaftGroup;

/// Returns the superseded requests that may have forced a swarm after the last one that is known to
/// have done so, newest first.
std::vector<QuorumRecoveryRequest> unconfirmed_requests(const ClusterState& state) {
  auto requests = state.get(fact::kUnconfirmedRecoveries);
  std::erase_if(requests, [&](const QuorumRecoveryRequest& request) {
    return request.epoch <= state.get(fact::kSwarmForcedEpoch);
  });
  return requests;
}

/// Records a new request. The previous one is kept if its survivor has not reported a result,
/// because that survivor may have carried it out.
FactUpdates request_quorum_recovery(const PolicyInput& input,
                                    const QuorumRecoveryRequest& request) {
  const ClusterState& state = input.state;
  FactUpdates updates{{fact::kQuorumRecovery, request}};
  if (!swarm_policy(input).has_raft_group(RaftGroup::Swarm)) return updates;
  const QuorumRecoveryRequest& previous = state.get(fact::kQuorumRecovery);
  const bool confirmed = state.get(fact::kSwarmRecoveryResult).number == previous.epoch;
  const bool is_left_unanswered =
      previous.epoch != 0 && previous.survivor != request.survivor && !confirmed;
  if (!is_left_unanswered) return updates;
  auto unconfirmed = unconfirmed_requests(state);
  unconfirmed.insert(unconfirmed.begin(), previous);
  updates.set(fact::kUnconfirmedRecoveries, std::move(unconfirmed));
  return updates;
}

/// If a superseded request did force a new swarm, the other nodes must still be told to rejoin.
/// The managers that it dropped would otherwise wait for a leader forever.
std::optional<Decision> confirm_superseded_request(const PolicyInput& input) {
  for (const auto& [epoch, name] : unconfirmed_requests(input.state)) {
    const NodeState* survivor = input.fleet.find(name);
    const QuorumRecovery forced{epoch, QuorumRecoveryState::Forced};
    if (survivor == nullptr || survivor->swarm_findings().quorum_recovery != forced) continue;
    return Decision{.entries = {Put{{{fact::kSwarmForcedEpoch, epoch}}}},
                    .node = name,
                    .event = EventKind::SwarmQuorumRecovered,
                    .message = "the swarm was restarted from " + name.value + " alone"};
  }
  return std::nullopt;
}

/// Allows time for an election. A Docker daemon that has just started may also look like a worker.
bool has_swarm_wait_expired(const NodeState& node, Tick now) {
  const ReconcilerStatus* reconciler = node.reconciler(protocol::reconciler::kSwarm);
  return node.phase == Phase::Online && reconciler != nullptr && reconciler->waiting_since &&
         now - *reconciler->waiting_since >= kPrimaryRestoreTimeout;
}

}  // namespace

FactUpdates quorum_recovery_facts(const PolicyInput& input, const std::vector<NodeId>& missing,
                                  Epoch epoch) {
  const Survivors servers = surviving_servers(input.fleet.nodes, missing);
  if (!servers.needs_quorum_recovery()) return {};
  return request_quorum_recovery(input, {epoch, servers.remaining.front()});
}

std::optional<Decision> plan_late_quorum_recovery(const PolicyInput& input,
                                                  const std::vector<NodeId>& missing, Epoch epoch) {
  const ClusterState& state = input.state;
  const Epoch requested = state.get(fact::kQuorumRecovery).epoch;
  const bool is_already_handled = std::max(requested, state.get(fact::kSwarmForcedEpoch)) >= epoch;
  if (is_already_handled) return std::nullopt;
  // The ledger says who should be a manager, but Raft counts those that are. So count again, by the
  // roles that Docker reports.
  const Survivors named = surviving_servers(input.fleet.nodes, missing);
  // Excluded servers cannot be asked, so assume that each of them was a manager.
  Survivors managers{.total = named.total - named.remaining.size(), .remaining = {}};
  for (const NodeState& node : input.fleet.nodes) {
    const bool is_remaining_server =
        std::ranges::find(named.remaining, node.name) != named.remaining.end();
    // A server that is not waiting for the swarm may have a leader, and then nothing is forced.
    if (is_remaining_server && !has_swarm_wait_expired(node, input.now.tick)) return std::nullopt;
    const bool online = node.phase == Phase::Online && node.health;
    const auto role = online ? node.health->swarm_role : protocol::SwarmRole::None;
    // A server counts unless it says that it is a worker, and any other node only if it says that
    // it is a manager.
    const bool has_vote = is_remaining_server ? role != protocol::SwarmRole::Worker
                                              : role == protocol::SwarmRole::Manager;
    if (!has_vote) continue;
    ++managers.total;
    managers.remaining.push_back(node.name);
  }
  if (!managers.needs_quorum_recovery()) return std::nullopt;
  const NodeId& survivor = managers.remaining.front();
  return Decision{.entries = {Put{request_quorum_recovery(input, {epoch, survivor})}},
                  .node = survivor,
                  .event = EventKind::QuorumRecoveryStarted,
                  .message = "only " + std::to_string(managers.remaining.size()) + " of " +
                             std::to_string(managers.total) +
                             " swarm managers remain; restarting the swarm from " + survivor.value};
}

std::string describe_quorum_recovery_refusal(const PolicyInput& input,
                                             const std::vector<NodeId>& missing) {
  if (!surviving_servers(input.fleet.nodes, missing).remaining.empty()) return "";
  return "cannot recover: all Consul servers and swarm managers are listed as missing. Bring one "
         "of them back";
}

protocol::QuorumRecoverySpec quorum_recovery_spec(const ClusterState& state, const NodeId& node,
                                                  RaftGroup group) {
  const QuorumRecoveryRequest& request = state.get(fact::kQuorumRecovery);
  if (request.epoch > 0 && node == request.survivor) return {.number = request.epoch};
  // Consul's leader readmits returning servers with their state, so they need not rejoin.
  const Epoch forced = group == RaftGroup::Swarm ? state.get(fact::kSwarmForcedEpoch) : 0;
  return {.number = forced, .rejoin = forced > 0};
}

std::optional<Decision> end_quorum_recovery(const PolicyInput& input) {
  if (auto former = confirm_superseded_request(input)) return former;
  const QuorumRecoveryRequest& request = input.state.get(fact::kQuorumRecovery);
  const NodeState* survivor = input.fleet.find(request.survivor);
  if (request.epoch == 0 || survivor == nullptr) return std::nullopt;
  for (const RaftGroup group : swarm_policy(input).raft_groups()) {
    const bool is_swarm = group == RaftGroup::Swarm;
    const auto key = is_swarm ? fact::kSwarmRecoveryResult : fact::kConsulRecoveryResult;
    const QuorumRecovery result = is_swarm ? survivor->swarm_findings().quorum_recovery
                                           : survivor->consul_findings().quorum_recovery;
    const bool forced = result.state == QuorumRecoveryState::Forced;
    const bool finished = forced || result.state == QuorumRecoveryState::LeaderPresent;
    const bool answers_request = result.number == request.epoch && finished;
    if (!answers_request || input.state.get(key) == result) continue;
    const std::string name = describe_group(group);
    Put put{{{key, result}}};
    // Otherwise keep the old epoch: some nodes may still have to rejoin after that recovery.
    if (forced && is_swarm) put.facts.set(fact::kSwarmForcedEpoch, request.epoch);
    return Decision{
        .entries = {put},
        .node = survivor->name,
        .event = is_swarm ? EventKind::SwarmQuorumRecovered : EventKind::ConsulQuorumRecovered,
        .message = name + (forced ? " was restarted from " + survivor->name.value + " alone"
                                  : std::string(" still has its quorum"))};
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
