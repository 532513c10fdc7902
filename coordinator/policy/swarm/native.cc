// Decides which node creates a swarm in swarm mode, and how the others join it.
//
// Each `docker swarm init` creates a separate swarm, and two swarms share no overlay network. The
// invariant is therefore that one node initializes the swarm in each incarnation (the time from one
// start of the cluster to the next). An intent in the ledger names that node before its spec does,
// so a restarted coordinator cannot choose a second one. All others wait for the swarm's ID.
//
// The managers are a Raft group, and the workers have no vote. The token with which a node joins
// decides which of the two it becomes.

#include "coordinator/policy/swarm/native.h"

#include <algorithm>
#include <array>
#include <tuple>

#include "common/reasons/docker.h"
#include "coordinator/policy/bringup/creation.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/plan.h"
#include "coordinator/policy/recovery/plan_quorum_recovery.h"
#include "coordinator/policy/recovery/recovery_state.h"

namespace skep::coordinator {
namespace {

/// Returns the swarm's manager or worker join token, or an empty one if no manager has reported it.
/// A manager that is offline or behind may have reported one that has since been replaced.
Secret join_token(const Fleet& fleet, bool manager) {
  const protocol::Report* newest = nullptr;
  const auto versions = [](const protocol::Report& report) {
    return std::tuple(report.findings.swarm.token_version, report.findings.swarm.ca_version,
                      report.reason == Reason::SwarmCaRotating);
  };
  for (const NodeState& node : fleet.nodes) {
    const ReconcilerStatus* reconciler = node.reconciler(protocol::reconciler::kSwarm);
    if (reconciler == nullptr || reconciler->report.join_tokens.manager.empty()) continue;
    if (newest == nullptr || versions(reconciler->report) > versions(*newest))
      newest = &reconciler->report;
  }
  if (newest == nullptr) return {};
  return manager ? newest->join_tokens.manager : newest->join_tokens.worker;
}

void add_join_details(const PolicyInput& input, const NodeState& node, protocol::NodeSpec& spec) {
  protocol::SwarmSpec& swarm = spec.swarm;
  const bool has_joined = node.swarm_findings().cluster_id == swarm.cluster;
  if (has_joined) return;
  // A node that has served needs a token only if it has left, not whenever its Docker is down.
  if (is_member(input.state, node.name) && !node.swarm_findings().inactive) return;
  const bool manager = std::ranges::any_of(spec.peers, [&](const protocol::Peer& peer) {
    return peer.node == spec.node && peer.swarm_manager;
  });
  // A node joins a running cluster as a worker, and is promoted later. If a replacement joined as a
  // manager and failed before its predecessor was removed, half of the managers would be dead.
  const bool votes = manager && !is_gate_open(input.state, fact::kBootstrapGate);
  swarm.join_token = join_token(input.fleet, votes);
  for (const protocol::Peer& peer : spec.peers) {
    const NodeState* other = input.fleet.find(peer.node);
    const bool in_swarm = other != nullptr && other->name != spec.node &&
                          other->swarm_findings().cluster_id == swarm.cluster;
    if (peer.swarm_manager && in_swarm) swarm.managers.push_back(peer.private_address + ":2377");
  }
}

}  // namespace

std::optional<Decision> NativeSwarmPolicy::plan_creation(const PolicyInput& input) const {
  const ClusterState& state = input.state;
  const Intent* creation = state.intent(SwarmInitIntent{current_incarnation(state)});
  if (needs_new_intent(input, creation)) {
    const NodeState* creator = first_server_at(input, protocol::Stage::Quorate);
    if (creator == nullptr) return std::nullopt;
    return begin_creation(input, SwarmInitIntent{current_incarnation(state)},
                          EventKind::SwarmInitStarted, *creator, "initializing the swarm");
  }
  if (creation->state != IntentState::Open) return std::nullopt;
  const NodeState* creator = input.fleet.find(creation->node);
  if (creator == nullptr || !creator->is_ready(protocol::reconciler::kSwarm)) return std::nullopt;
  const std::string id = creator->swarm_findings().cluster_id;
  if (id.empty()) return std::nullopt;
  return Decision{.entries = {Put{{{fact::kSwarmId, id}}}, End::done(*creation, id)},
                  .node = creation->node,
                  .event = EventKind::GateOpened,
                  .message = "initialized swarm " + id};
}

bool NativeSwarmPolicy::is_created(const ClusterState& state) const {
  const Intent* creation = state.intent(SwarmInitIntent{current_incarnation(state)});
  return creation != nullptr && creation->state == IntentState::Done;
}

Gate NativeSwarmPolicy::gate(const PolicyInput& input, const NodeState& node) const {
  const ClusterState& state = input.state;
  const Intent* creation = state.intent(SwarmInitIntent{current_incarnation(state)});
  if (creation == nullptr)
    return Gate::wait(Reason::AwaitingSwarmInit,
                      "waiting for Consul before initializing the swarm");
  if (creation->state == IntentState::Done || creation->node == node.name) return Gate::pass();
  return wait_for_node(input, Reason::AwaitingSwarmInit, "waiting for the swarm to be initialized",
                       creation->node);
}

bool NativeSwarmPolicy::is_lost(const PolicyInput& input) const {
  // Every manager has a copy of the swarm's state, so each must say that it has left. One that is
  // silent, or whose Docker is down, may bring the swarm back.
  const auto has_left = [](const NodeState& node) { return node.swarm_findings().inactive; };
  return is_created(input.state) &&
         all_servers_report(input.fleet, protocol::reconciler::kSwarm, has_left);
}

void NativeSwarmPolicy::add_common_spec(const PolicyInput& input, const Keyring&,
                                        protocol::NodeSpec& spec) const {
  spec.swarm.token_version = input.state.get(fact::kJoinTokenVersion);
  spec.swarm.ca_version = credential_state(input.state.facts, Credential::Swarm).version - 1;
}

void NativeSwarmPolicy::add_node_spec(const PolicyInput& input, const NodeState& node,
                                      protocol::NodeSpec& spec) const {
  const Intent* creation = input.state.intent(SwarmInitIntent{current_incarnation(input.state)});
  if (creation == nullptr) return;
  if (creation->state == IntentState::Open) {
    if (creation->node == node.name) spec.swarm.action = protocol::SwarmAction::Init;
    return;
  }
  spec.swarm.action = protocol::SwarmAction::Join;
  spec.swarm.cluster = input.state.get(fact::kSwarmId);
  add_join_details(input, node, spec);
}

std::span<const protocol::RaftGroup> NativeSwarmPolicy::raft_groups() const {
  static constexpr std::array kGroups{protocol::RaftGroup::Consul, protocol::RaftGroup::Swarm};
  return kGroups;
}

/// While Docker hangs or restarts, a manager reports no role although it still has its vote.
bool NativeSwarmPolicy::shows_role(const NodeState& node) const {
  return node.health && node.health->swarm_role != protocol::SwarmRole::None;
}

std::optional<Decision> NativeSwarmPolicy::plan_quorum_recovery(const PolicyInput& input) const {
  const Intent* open = open_recovery(input.state);
  if (open == nullptr) return std::nullopt;
  return plan_late_quorum_recovery(input, excluded_nodes(*open), intent_epoch(*open));
}

Result<void> NativeSwarmPolicy::require_own_credentials() const {
  return {};
}

protocol::CheckResults NativeSwarmPolicy::warnings() const {
  return {};
}

}  // namespace skep::coordinator
