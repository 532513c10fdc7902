#include "coordinator/policy/permit.h"

#include <algorithm>
#include <span>

#include "common/time.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/report.h"
#include "coordinator/model/servers.h"
#include "coordinator/model/serving.h"

namespace skep::coordinator {
namespace {

/// A permit looks only at words so young: one sample may be on its way.
constexpr Duration kMaxSampleAge{kHeartbeatInterval + kHeartbeatInterval / 4};
/// Leave to begin disruptive effects.
constexpr Duration kPermitLifetime{600'000};

bool is_serving(const PolicyInput& input, const NodeState& node) {
  const std::string& uuid = input.state.get(fact::kStateUuid);
  return describe_not_serving(node, membership(input.fleet, uuid), uuid).empty();
}

/// Paused: what it had begun is done, and it begins nothing until it is resumed.
bool is_paused_and_idle(const NodeState& holder) {
  const bool acked = holder.sent && holder.sent->paused && holder.acked_generation >= holder.assign.generation;
  return acked && std::ranges::none_of(holder.reconcilers, [](const auto& entry) {
           return entry.second.report.state == protocol::ReconcilerState::Working;
         });
}

/// Nobody waits for an image that cannot be pulled: all else that it runs stands.
bool is_settled(const NodeState& holder) {
  if (is_paused_and_idle(holder)) return true;
  const ReconcilerStatus* settings = holder.reconciler(protocol::reconciler::kSettings);
  const bool lacks_image =
      settings != nullptr && settings->report.state == protocol::ReconcilerState::Failed;
  if (!lacks_image) return verified_stage(holder, true) == protocol::Stage::Serving;
  return holder.is_ready(protocol::reconciler::kGalera) &&
         std::ranges::all_of(holder.reconcilers, [&](const auto& entry) {
           return &entry.second == settings || holder.is_ready(entry.first);
         });
}

/// A node that was cut serves in its last sample; it is called lost only after three missed ones.
/// One that greets again, perhaps after a boot, still does, until its first new sample has come.
bool has_fresh_sample(const PolicyInput& input, const NodeState& node) {
  return node.samples > 0 && node.last_seen && input.now.tick - *node.last_seen <= kMaxSampleAge;
}

bool is_for_hung_docker(const ReconcilerStatus& requester) {
  return requester.report.reconciler.value == protocol::reconciler::kEngine &&
         !requester.report.findings.engine.responsive;
}

struct Raft {
  protocol::RaftGroup group;
  protocol::Stage stage;  // The stage at which the group forms.
};
constexpr Raft kConsul{protocol::RaftGroup::Consul, protocol::Stage::Quorate};
constexpr Raft kSwarm{protocol::RaftGroup::Swarm, protocol::Stage::Swarmed};

/// The raft has a majority without this node; of two none can be spared, and each must be at some
/// time.
bool keeps_quorum_without(const Fleet& fleet, const NodeState& node, const Raft& raft) {
  const ReconcilerStatus& requester = *permit_requester(node);
  // A manager whose engine hangs has no vote to lose, and gets it back by just that restart.
  const bool restores_vote = raft.group == kSwarm.group && is_for_hung_docker(requester);
  const std::size_t total = server_count(fleet.nodes.size());
  std::size_t available = 0;
  bool any_voter = false;
  for (const NodeState& entry : std::span(fleet.nodes).first(total)) {
    const bool votes = entry.health && is_voter(*entry.health, raft.group);
    any_voter = any_voter || votes;
    if (&entry == &node ? restores_vote : votes) ++available;
  }
  const bool needed = raft.group == kConsul.group && node.consul_findings().needed_for_quorum;
  // A third that skep.yaml names no more may vote still: then the second is waited for.
  if (total <= 2) return available + 1 >= total || !needed || !any_voter;
  if (needed) return false;
  // Where nobody tells a role it is down, and only what may bring it back does not wait for it.
  return 2 * available > total || (!any_voter && requester.report.stage <= raft.stage);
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
  if (requester == nullptr || !is_for_hung_docker(*requester) || now - requester->state_since <= kFailureTimeout)
    return {};
  const std::string pkill = "skep ssh " + node.name.value + " -- pkill ";
  return {pkill + "-TERM -x mariadbd  # its member leaves in order, and the engine is restarted",
          pkill + "-KILL -x mariadbd  # only if somebody froze it: then it hears nothing else"};
}

std::string describe_permit_obstacle(const PolicyInput& input, const NodeState& node) {
  for (const Intent& intent : input.state.intents) {
    if (intent.kind() != IntentKind::Permit || intent.state != IntentState::Open) continue;
    return "the end of the one that " + intent.node.value + " has";
  }
  for (const NodeState& other : input.fleet.nodes) {
    if (&other == &node || (is_serving(input, other) && has_fresh_sample(input, other))) continue;
    return other.name.value + " to serve";
  }
  if (!keeps_quorum_without(input.fleet, node, kConsul)) return "a majority of Consul's voters without it";
  if (!keeps_quorum_without(input.fleet, node, kSwarm))
    return "a majority of the swarm's managers without it";
  return "";
}

const NodeState* next_permit_holder(const PolicyInput& input) {
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || permit_requester(node) == nullptr) continue;
    if (describe_permit_obstacle(input, node).empty()) return &node;
  }
  return nullptr;
}

bool has_finished_with_permit(const PolicyInput& input, const NodeState& holder) {
  return holder.phase == Phase::Online && permit_requester(holder) == nullptr && is_settled(holder) &&
         is_serving(input, holder);
}

bool is_permit_stale(const PolicyInput& input, const NodeState& holder) {
  const bool older =
      holder.hello && holder.hello->persistent_state.generation >= input.state.get(fact::kLastPermit);
  return older && holder.phase == Phase::Online && holder.sent &&
         permit_requester(holder) != nullptr && input.now.tick - holder.generation_sent_at >= kUnusedPermitTimeout;
}

bool is_permit_revoked(const ClusterState& state, const NodeId& holder) {
  return state.open(IntentKind::Permit, holder) != nullptr &&
         state.get(fact::kRevokedPermit) == state.get(fact::kLastPermit);
}

bool has_acked_revocation(const NodeState& holder) {
  return holder.phase == Phase::Online && holder.sent && !holder.assign.permit &&
         holder.acked_generation >= holder.assign.generation;
}

std::optional<protocol::Permit> permit_for(const ClusterState& state, const NodeId& node) {
  if (state.open(IntentKind::Permit, node) == nullptr || is_permit_revoked(state, node))
    return std::nullopt;
  return protocol::Permit{.number = state.get(fact::kLastPermit), .lifetime = kPermitLifetime};
}

}  // namespace skep::coordinator
