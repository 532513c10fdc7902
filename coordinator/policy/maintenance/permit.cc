#include "coordinator/policy/maintenance/permit.h"

#include <algorithm>

#include "common/reasons/docker.h"
#include "common/time.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/report.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/maintenance/drain.h"
#include "coordinator/policy/maintenance/preconditions.h"
#include "coordinator/policy/maintenance/zone_risk.h"
#include "coordinator/policy/recovery/resync.h"
#include "coordinator/policy/swarm/swarm.h"

namespace skep::coordinator {
namespace {

/// One heartbeat, plus time for the next sample to arrive.
constexpr Duration kMaxSampleAge{kHeartbeatInterval + kHeartbeatInterval / 4};
/// How long the holder may start disruptive changes.
constexpr Duration kPermitLifetime{600'000};
/// Lets the other nodes request their permits for the same change, so that the writer moves once.
constexpr Duration kWriterPermitDelay{5'000};

bool is_serving(const PolicyInput& input, const NodeState& node) {
  const std::string& uuid = input.state.get(fact::kStateUuid);
  return describe_not_serving(node, membership(input.fleet, uuid), uuid).empty();
}

/// Returns whether the holder has acknowledged a pause and finished the work it had started.
bool is_paused_and_idle(const NodeState& holder) {
  const bool acked = holder.spec.sent && holder.spec.sent->paused &&
                     holder.spec.acked_generation >= holder.spec.assign.generation;
  return acked && std::ranges::none_of(holder.reconcilers, [](const auto& entry) {
           return entry.second.report.state == protocol::ReconcilerState::Working;
         });
}

/// Returns whether the holder has no work left. A missing image must not block other nodes.
bool is_settled(const NodeState& holder) {
  if (is_paused_and_idle(holder)) return true;
  const ReconcilerStatus* settings = holder.reconciler(protocol::reconciler::kSettings);
  const bool lacks_image =
      settings != nullptr && (settings->report.state == protocol::ReconcilerState::Failed ||
                              settings->report.reason == Reason::AwaitingImage);
  if (!lacks_image) return verified_stage(holder, true) == protocol::Stage::Serving;
  return holder.is_ready(protocol::reconciler::kGalera) &&
         std::ranges::all_of(holder.reconcilers, [&](const auto& entry) {
           return &entry.second == settings || holder.is_ready(entry.first);
         });
}

/// A node that has just lost power or rebooted still looks healthy in its last sample. Require a
/// recent message, and a sample since the last Hello.
bool has_fresh_sample(const PolicyInput& input, const NodeState& node) {
  return node.history.samples > 0 && node.last_seen &&
         input.now.tick - *node.last_seen <= kMaxSampleAge;
}

bool is_for_hung_docker(const ReconcilerStatus& requester) {
  return requester.report.reconciler.value == protocol::reconciler::kEngine &&
         !requester.report.findings.engine.responsive;
}

bool is_for_failed_swarm(const NodeState& node, const ReconcilerStatus& requester) {
  return requester.report.reconciler.value == protocol::reconciler::kSwarm && node.health &&
         node.health->swarm_role == protocol::SwarmRole::None;
}

/// Returns whether the node asks for its permit to repair a hung Docker daemon or a failed swarm.
bool repairs_engine(const NodeState& node) {
  const ReconcilerStatus* requester = permit_requester(node);
  return requester != nullptr &&
         (is_for_hung_docker(*requester) || is_for_failed_swarm(node, *requester));
}

/// A suspended operation cannot end the maintenance of a node that is starting or leaving, so the
/// repair that has suspended it must not wait for that.
bool is_held_by_operation(const ClusterState& state, const NodeId& node) {
  const Maintenance maintenance = state.get(fact::kMaintenance.of(node));
  if (maintenance <= Maintenance::Stopped || state.get(fact::kOperations).size() < 2)
    return maintenance != Maintenance::None;
  const Operation& repair = *current_operation(state);
  return repair.steps[repair.current].node == node;
}

/// Such a machine has left every quorum. Its destruction waits until the other nodes are serving,
/// so it must not hold back the permits that they need for that.
bool awaits_destruction(const ClusterState& state, const NodeId& node) {
  const Operation* operation = current_operation(state);
  if (operation == nullptr || operation->current >= operation->steps.size()) return false;
  const Step& step = operation->steps[operation->current];
  const bool removes = step.kind == StepKind::Destroy || step.kind == StepKind::ReleaseHost;
  return removes && step.node == node && is_detached(state, node);
}

/// The only member of a cluster does not count, as it could otherwise never be restarted.
bool is_last_usable_member(const PolicyInput& input, const NodeState& node) {
  bool has_others = false;
  for (const NodeState& other : input.fleet.nodes) {
    if (&other == &node || other.arbitrator || is_detached(input.state, other.name)) continue;
    if (is_usable(input.fleet, other.name, input.now.tick)) return false;
    has_others = true;
  }
  return has_others && is_usable(input.fleet, node.name, input.now.tick);
}

/// Returns whether the Raft group tolerates a restart of `node`.
/// A group of two never keeps its quorum, but must be allowed to restart anyway.
bool keeps_quorum_without(const Fleet& fleet, const NodeState& node, protocol::RaftGroup group) {
  const bool is_consul = group == protocol::RaftGroup::Consul;
  const ReconcilerStatus* requester = permit_requester(node);
  // A manager whose daemon hangs or whose swarm has failed has no vote until it is restarted.
  const bool restores_vote = !is_consul && repairs_engine(node);
  const std::size_t total = count_servers(fleet.nodes);
  std::size_t available = 0;
  bool any_voter = false;
  for (const NodeState& entry : fleet.nodes) {
    if (!entry.server) continue;
    const bool votes =
        entry.phase == Phase::Online && entry.health && is_voter(*entry.health, group);
    any_voter = any_voter || votes;
    if (&entry == &node ? restores_vote : votes) ++available;
  }
  const bool needed = is_consul && node.consul_findings().needed_for_quorum;
  // A third voter that was just removed may still count. Then wait for the second.
  if (total <= 2) return available + 1 >= total || !needed || !any_voter;
  if (needed) return false;
  // If the group has no voters at all, permit only the changes that could bring it back.
  const auto forms_at = is_consul ? protocol::Stage::Quorate : protocol::Stage::Swarmed;
  return 2 * available > total ||
         (!any_voter && requester != nullptr && requester->report.stage <= forms_at);
}

}  // namespace

const ReconcilerStatus* permit_requester(const NodeState& node) {
  const ReconcilerStatus* first = nullptr;
  for (const auto& [name, reconciler] : node.reconcilers) {
    if (!waits_for_permit(reconciler.report)) continue;
    if (first == nullptr || reconciler.report.stage < first->report.stage) first = &reconciler;
  }
  return first;
}

std::vector<std::string> manual_stop_commands(const NodeState& node, Tick now) {
  const ReconcilerStatus* requester = permit_requester(node);
  if (requester == nullptr || !is_for_hung_docker(*requester) ||
      now - requester->state_since <= kFailureTimeout)
    return {};
  const std::string pkill = "skep ssh " + node.name.value + " -- pkill ";
  if (node.arbitrator) return {pkill + "-TERM -x garbd  # so that Skep can restart Docker"};
  return {pkill + "-TERM -x mariadbd  # stop MariaDB cleanly, so that Skep can restart Docker",
          pkill + "-KILL -x mariadbd  # only if MariaDB is frozen and ignores SIGTERM"};
}

bool is_known_serving(const PolicyInput& input, const NodeState& node) {
  return is_serving(input, node) && has_fresh_sample(input, node);
}

bool awaits_agent_upgrade(const PolicyInput& input, const NodeState& node) {
  const bool upgraded = node.provisioning.agent_upgraded && !node.provisioning.calls.busy;
  return input.request.brings_up() && node.provisioning.agent_outdated && !upgraded;
}

std::string describe_permit_obstacle(const PolicyInput& input, const NodeState& node) {
  for (const Intent& intent : input.state.intents) {
    if (intent.kind() != IntentKind::Permit || intent.state != IntentState::Open) continue;
    return intent.node.value + " holds the permit";
  }
  return describe_disruption_obstacle(input, node);
}

std::string describe_disruption_obstacle(const PolicyInput& input, const NodeState& node) {
  for (const NodeState& other : input.fleet.nodes) {
    if (&other == &node || awaits_destruction(input.state, other.name)) continue;
    if (is_held_by_operation(input.state, other.name))
      return "an operation is working on " + other.name.value;
    if (is_detached(input.state, other.name) || is_seen_by_resync_donor(input, other)) continue;
    if (!is_known_serving(input, other)) return other.name.value + " is not known to be serving";
  }
  for (const protocol::RaftGroup group : swarm_policy(input).raft_groups()) {
    if (!keeps_quorum_without(input.fleet, node, group))
      return describe_group(group) + " would lose its quorum";
    const std::string zone = find_avoidable_zone_risk(input, node, group);
    if (!zone.empty() && !repairs_engine(node))
      return describe_group(group) + " lacks a voter, and would then depend on the zone " + zone;
  }
  if (is_last_usable_member(input, node)) return "applications can use no other member";
  return "";
}

bool is_held_by_precondition(const PolicyInput& input, const NodeState& node) {
  const ReconcilerStatus* requester = permit_requester(node);
  // A hung Docker daemon keeps the agent from repairing anything else.
  if (requester != nullptr && is_for_hung_docker(*requester)) return false;
  return find_restart_obstacle(input, node, RestartKind::Host).has_value();
}

const NodeState* next_permit_holder(const PolicyInput& input) {
  const NodeState* writer = nullptr;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || permit_requester(node) == nullptr) continue;
    if (!describe_permit_obstacle(input, node).empty()) continue;
    if (is_held_by_precondition(input, node)) continue;
    if (!needs_drain_for_permit(input, node) ||
        current_writer(input.fleet, input.now.tick) != node.name)
      return &node;
    if (input.now.tick - permit_requester(node)->state_since >= kWriterPermitDelay) writer = &node;
  }
  return writer;
}

bool has_finished_with_permit(const PolicyInput& input, const NodeState& holder) {
  return holder.phase == Phase::Online && permit_requester(holder) == nullptr &&
         is_settled(holder) && is_serving(input, holder);
}

bool has_failed_with_permit(const NodeState& holder) {
  const ReconcilerStatus* galera = holder.reconciler(protocol::reconciler::kGalera);
  const bool cannot_start =
      crash_loop_report(holder) != nullptr ||
      (galera != nullptr && galera->report.state == protocol::ReconcilerState::Refused);
  const bool is_down = holder.phase == Phase::Online && holder.health &&
                       holder.health->engine_responsive && !holder.health->galera.container_running;
  return cannot_start && is_down && permit_requester(holder) == nullptr;
}

bool is_permit_stale(const PolicyInput& input, const NodeState& holder) {
  if (is_draining_for_permit(input.state, holder.name)) return false;
  const bool older = holder.hello && holder.hello->persistent_state.generation >=
                                         input.state.get(fact::kLastPermit);
  return older && holder.phase == Phase::Online && holder.spec.sent &&
         permit_requester(holder) != nullptr &&
         input.now.tick - holder.spec.generation_sent_at >= kUnusedPermitTimeout;
}

bool is_permit_revoked(const ClusterState& state, const NodeId& holder) {
  return state.open(IntentKind::Permit, holder) != nullptr &&
         state.get(fact::kRevokedPermit) == state.get(fact::kLastPermit);
}

bool has_acked_revocation(const NodeState& holder) {
  return holder.phase == Phase::Online && holder.spec.sent && !holder.spec.assign.permit &&
         holder.spec.acked_generation >= holder.spec.assign.generation;
}

std::optional<protocol::Permit> permit_for(const ClusterState& state, const NodeId& node) {
  if (state.open(IntentKind::Permit, node) == nullptr || is_permit_revoked(state, node))
    return std::nullopt;
  if (is_draining_for_permit(state, node)) return std::nullopt;
  return protocol::Permit{.number = state.get(fact::kLastPermit), .lifetime = kPermitLifetime};
}

}  // namespace skep::coordinator
