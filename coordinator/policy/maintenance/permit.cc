// Decides whether the cluster can spare a node for a disruptive change, and when that has ended.
//
// An agent sees only its own node, so it asks for the permit before it disrupts a serving member.
// A node is serving if its member is Synced in Galera's Primary Component (model/nodes/serving.h).
// A server is a node that also votes in the Raft groups: Consul's and, in swarm mode, the
// managers'.
//
// The invariant is that planned work takes at most one node out of service, and only while the rest
// is healthy. Otherwise one failure and one restart would leave a single member of three, and a
// Raft group of three without its majority. Most exceptions below prevent a deadlock, in which a
// repair waits for the very thing that it would repair.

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

/// Returns whether the holder has no work left. That its member is serving does not show this: it
/// also is just before the restart.
///
/// New settings whose image cannot be had do not count as work. The member keeps running as it is,
/// and the pull could fail for days, during which no other node would get a permit.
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

bool is_for_overlay(const ReconcilerStatus& requester) {
  const std::string& name = requester.report.reconciler.value;
  return name == protocol::reconciler::kSwarm || name == protocol::reconciler::kNetwork;
}

/// Returns whether the node asks for its permit to repair a hung Docker daemon or a failed swarm.
bool repairs_engine(const NodeState& node) {
  const ReconcilerStatus* requester = permit_requester(node);
  return requester != nullptr &&
         (is_for_hung_docker(*requester) || is_for_failed_swarm(node, *requester));
}

/// Returns whether an operation has the node in maintenance, which is its equivalent of the permit.
///
/// A suspended operation cannot end the maintenance of a node that is starting or leaving, so the
/// repair that has suspended it must not wait for that.
bool is_held_by_operation(const ClusterState& state, const NodeId& node) {
  const Maintenance maintenance = state.get(fact::kMaintenance.of(node));
  const bool is_starting_or_leaving = maintenance > Maintenance::Stopped;
  const bool has_suspended_operation = state.get(fact::kOperations).size() >= 2;
  if (!is_starting_or_leaving || !has_suspended_operation) return maintenance != Maintenance::None;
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

/// Returns whether applications can use this member, and no other. A member can be serving and yet
/// unusable, for example if the proxies cannot reach it.
///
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

/// The votes of a Raft group, as they bear on the restart of one node.
struct VotesForRestart {
  std::size_t total = 0;      // All servers. Raft counts one that is down, too.
  std::size_t available = 0;  // The others that vote, and the node if its restart restores a vote.
  bool any_voter = false;     // Some server votes now. It may be the node itself.
};

VotesForRestart count_votes_for_restart(const Fleet& fleet, const NodeState& node,
                                        protocol::RaftGroup group) {
  // A manager whose daemon hangs or whose swarm has failed has no vote until it is restarted. If
  // two of three are in that state, neither could restart unless its own vote counted.
  const bool restores_vote = group != protocol::RaftGroup::Consul && repairs_engine(node);
  VotesForRestart count{.total = count_servers(fleet.nodes)};
  for (const NodeState& entry : fleet.nodes) {
    if (!entry.server) continue;
    const bool votes =
        entry.phase == Phase::Online && entry.health && is_voter(*entry.health, group);
    count.any_voter = count.any_voter || votes;
    if (&entry == &node ? restores_vote : votes) ++count.available;
  }
  return count;
}

/// Returns whether the node asks for its permit on behalf of the group, or of something that the
/// group is built on.
bool may_bring_group_back(const NodeState& node, protocol::RaftGroup group) {
  const auto forms_at =
      group == protocol::RaftGroup::Consul ? protocol::Stage::Quorate : protocol::Stage::Swarmed;
  const ReconcilerStatus* requester = permit_requester(node);
  return requester != nullptr && requester->report.stage <= forms_at;
}

/// Returns whether the Raft group tolerates a restart of `node`. Raft needs more than half of all
/// voters, including those that are down. A serving member proves nothing here, because Galera
/// keeps running on a node whose Consul server has failed.
bool keeps_quorum_without(const Fleet& fleet, const NodeState& node, protocol::RaftGroup group) {
  const VotesForRestart votes = count_votes_for_restart(fleet, node, group);
  // Consul may still count a removed server, which `votes` lacks. Only the agent can see that.
  const bool needed_beside_former_server =
      group == protocol::RaftGroup::Consul && node.consul_findings().needed_for_quorum;
  if (votes.total <= 2) {
    // A group of two never keeps its quorum, but must be allowed to restart anyway. It waits only
    // for its second voter, and only if a third that was just removed still counts.
    const bool others_vote = votes.available + 1 >= votes.total;
    const bool awaits_second_voter = needed_beside_former_server && votes.any_voter && !others_vote;
    return !awaits_second_voter;
  }
  if (needed_beside_former_server) return false;
  if (2 * votes.available > votes.total) return true;
  // A group without any voter has nothing to lose, and would never recover without a permit.
  return !votes.any_voter && may_bring_group_back(node, group);
}

/// Returns which other node is, or may be, out of service already, or "".
std::string describe_other_node_out(const PolicyInput& input, const NodeState& node) {
  for (const NodeState& other : input.fleet.nodes) {
    if (&other == &node || awaits_destruction(input.state, other.name)) continue;
    // This comes before the health check, because a reserved node is serving until it is stopped.
    if (is_held_by_operation(input.state, other.name))
      return "an operation is working on " + other.name.value;
    // A detached machine has not joined Galera or has left it for good, so Galera does not need it.
    // A member that denies its agent's login cannot be probed, but a donor may vouch for it.
    if (is_detached(input.state, other.name) || is_seen_by_resync_donor(input, other)) continue;
    if (!is_known_serving(input, other)) return other.name.value + " is not known to be serving";
  }
  return "";
}

/// Returns what a restart of `node` would cost Consul or the swarm, or "".
std::string describe_raft_obstacle(const PolicyInput& input, const NodeState& node) {
  for (const protocol::RaftGroup group : swarm_policy(input).raft_groups()) {
    if (!keeps_quorum_without(input.fleet, node, group))
      return describe_group(group) + " would lose its quorum";
    const std::string zone = find_avoidable_zone_risk(input, node, group);
    if (!zone.empty() && !repairs_engine(node))
      return describe_group(group) + " lacks a voter, and would then depend on the zone " + zone;
  }
  return "";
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
  if (requester == nullptr || !is_for_hung_docker(*requester)) return {};
  if (now - requester->state_since <= kFailureTimeout) return {};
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
  // The intent stays open after the permit has expired or was revoked. Both only keep the holder
  // from starting a change, and one that it has started may still take its member down.
  for (const Intent& intent : input.state.intents) {
    if (intent.kind() != IntentKind::Permit || intent.state != IntentState::Open) continue;
    return intent.node.value + " holds the permit";
  }
  return describe_disruption_obstacle(input, node);
}

std::string describe_disruption_obstacle(const PolicyInput& input, const NodeState& node) {
  if (auto obstacle = describe_other_node_out(input, node); !obstacle.empty()) return obstacle;
  if (auto obstacle = describe_raft_obstacle(input, node); !obstacle.empty()) return obstacle;
  if (is_last_usable_member(input, node)) return "applications can use no other member";
  return "";
}

std::optional<RestartObstacle> find_permit_precondition(const PolicyInput& input,
                                                        const NodeState& node) {
  const ReconcilerStatus* requester = permit_requester(node);
  // A hung Docker daemon keeps the agent from repairing anything else.
  if (requester != nullptr && is_for_hung_docker(*requester)) return std::nullopt;
  const bool repairs_overlay = requester != nullptr && is_for_overlay(*requester);
  return find_restart_obstacle(input, node,
                               repairs_overlay ? RestartKind::Overlay : RestartKind::Host);
}

const NodeState* next_permit_holder(const PolicyInput& input) {
  const NodeState* writer = nullptr;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || permit_requester(node) == nullptr) continue;
    if (!describe_permit_obstacle(input, node).empty()) continue;
    if (find_permit_precondition(input, node)) continue;
    // A writer that went first could hand over to a node that restarts next, and move twice.
    const bool moves_writer = needs_drain_for_permit(input, node) &&
                              current_writer(input.fleet, input.now.tick) == node.name;
    if (!moves_writer) return &node;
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
  // A new permit is numbered above every generation that an agent has seen (plan.cc). The holder
  // cannot have used a number above the generation with which it connected.
  const bool may_have_used_number = holder.hello && holder.hello->persistent_state.generation >=
                                                        input.state.get(fact::kLastPermit);
  const bool still_asks = holder.phase == Phase::Online && permit_requester(holder) != nullptr;
  const bool had_time_to_accept =
      holder.spec.sent && input.now.tick - holder.spec.generation_sent_at >= kUnusedPermitTimeout;
  return may_have_used_number && still_asks && had_time_to_accept;
}

bool is_permit_revoked(const ClusterState& state, const NodeId& holder) {
  return state.open(IntentKind::Permit, holder) != nullptr &&
         state.get(fact::kRevokedPermit) == state.get(fact::kLastPermit);
}

bool has_acked_revocation(const NodeState& holder) {
  // Until then the holder could start another restart, at the same time as the next holder.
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
