// Once the faults have ended, reported health matches the models. Within ten seconds, a Synced
// member is not reported as down, and any other member is not reported as healthy. The same holds
// for Docker, clocks, Consul and the swarm, after their probe intervals.

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "agent/effects/limits.h"
#include "agent/health/limits.h"
#include "agent/reconcile/reconcile_loop.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using coordinator::ActiveCondition;
using coordinator::NodeCondition;
using coordinator::NodeView;
using coordinator::RunKind;
using coordinator::Severity;
using coordinator::View;

constexpr Duration kMaxHealthDelay{10'000};
constexpr Duration kCheckInterval{2'000};
/// A node counts as connected if its last message is at most this old.
constexpr Duration kMaxHeartbeatAge{3'000};
/// A probe may be the last of five consecutive Docker calls that time out.
constexpr Duration kMaxProbeDelay = 5 * agent::kQuickLaneTimeout;

/// A monitored subsystem, the reasons that report it as unhealthy, and how far they may lag.
struct Subsystem {
  std::string_view what;
  std::array<ReasonCode, 3> reasons;
  Duration max_delay;
};
constexpr Subsystem kEngine{"Docker",
                            {Reason::DockerUnresponsive},
                            agent::kDockerProbeInterval + kMaxProbeDelay + kMaxHealthDelay};
constexpr Subsystem kClock{
    "the clock", {Reason::ClockSkew}, agent::kResyncInterval + kMaxProbeDelay + kMaxHealthDelay};
constexpr Subsystem kConsul{
    "Consul",
    {Reason::ConsulQuorumLost, Reason::ConsulVotersMissing, Reason::ConsulNoLeader},
    agent::kConsulProbeInterval + kMaxProbeDelay + kMaxHealthDelay};
constexpr Subsystem kSwarm{
    "the swarm",
    {Reason::SwarmQuorumLost, Reason::SwarmManagersMissing, Reason::SwarmNoLeader},
    agent::kDockerProbeInterval + kMaxProbeDelay + kMaxHealthDelay};

/// A sampled boolean and the time of its last observed change.
struct TrackedFlag {
  bool value = false;
  Tick since{};

  void update(bool current, Tick now) {
    if (since != Tick{} && value == current) return;
    value = current;
    since = now;
  }
};

bool is_reported_down(const NodeView& node) {
  return std::ranges::any_of(node.verdict.conditions, [](const ActiveCondition& condition) {
    return condition.severity >= Severity::Warning &&
           (condition.reason == Reason::MemberDown ||
            condition.reason == Reason::MemberUnresponsive ||
            condition.reason == Reason::MemberNotPrimary ||
            condition.reason == Reason::AgentSilent);
  });
}

/// Whether the node's agent is connected and is probing Docker, Consul and the swarm.
bool is_reporting(const NodeView& node) {
  return node.last_seen && *node.last_seen <= kMaxHeartbeatAge &&
         node.condition == NodeCondition::None && node.health &&
         node.health->stage >= protocol::Stage::Prepared;
}

/// A new server has no vote while an operation sets it up, which is not reported as a fault.
bool is_being_added(const WorldState& world, const NodeView& node) {
  return !world.coordinator.ledger().has(coordinator::fact::kMember.of(node.name)) &&
         std::ranges::any_of(node.verdict.conditions, [](const ActiveCondition& condition) {
           return condition.reason == Reason::NodeInMaintenance;
         });
}

class AccurateHealth : public Checker {
 public:
  std::string_view name() const override { return "accurate-health"; }

  std::string check(const WorldState& world) override {
    if (world.now < world.faults_end) return "";
    for (const auto& [node, machine] : world.machines) {
      // Skep cannot distinguish a member that locks its agent out from an unresponsive one.
      const bool responsive = machine->is_on() && !machine->host().agent_is_locked_out;
      synced_[node].update(
          (responsive && world.galera.is_synced(node)) || world.galera.is_arbitrating(node),
          world.now);
    }
    if (world.now < world.faults_end + kMaxHealthDelay || world.now - checked_at_ < kCheckInterval)
      return "";
    checked_at_ = world.now;
    const CoordinatorProcess& coordinator = world.coordinator;
    if (!coordinator.is_running() || world.now - coordinator.started_at() < kMaxHealthDelay)
      return "";
    const auto& ledger = coordinator.ledger();
    const auto incarnation = ledger.facts().find(coordinator::fact::kIncarnation).value_or(1);
    if (ledger.has(coordinator::fact::kDown) ||
        ledger.get(coordinator::fact::kBootstrapGate) != incarnation)
      return "";
    const View view = coordinator.view();
    for (const NodeView& node : view.nodes) {
      if (ledger.get(coordinator::fact::kMember.of(node.name)) != incarnation) continue;
      if (!node.last_seen || *node.last_seen > kMaxHeartbeatAge) continue;
      if (std::string message = compare(node, world.now); !message.empty()) return message;
    }
    return coordinator.run_kind() == RunKind::Down ? "" : compare_subsystems(world, view);
  }

 private:
  /// Tracked during one command, for a single node or for all servers together.
  struct SubsystemStates {
    TrackedFlag reporting;
    TrackedFlag engine;
    TrackedFlag clock;
    TrackedFlag consul;
    TrackedFlag swarm;
  };

  std::string compare(const NodeView& node, Tick now) {
    const TrackedFlag& synced = synced_.at(node.name);
    if (now - synced.since < kMaxHealthDelay) return "";
    ++check_count_;
    if (synced.value && is_reported_down(node)) {
      return node.name.value + " has been Synced for " + format_duration(now - synced.since) +
             " but is reported as \"" + node.verdict.message + "\"";
    }
    if (!synced.value && node.verdict.severity == Severity::Ok) {
      return node.name.value + " has not been Synced for " + format_duration(now - synced.since) +
             " but is reported as healthy";
    }
    return "";
  }

  std::string compare_subsystems(const WorldState& world, const View& view) {
    const Tick started_at = world.coordinator.started_at();
    const Tick before = std::exchange(compared_at_, world.now);
    // Start over for a new command, or after a gap in which a state may have changed and changed
    // back.
    if (std::exchange(command_started_at_, started_at) != started_at ||
        world.now - before > kMaxHealthDelay) {
      nodes_.clear();
      servers_ = {};
    }
    for (const NodeView& node : view.nodes) {
      const auto machine = world.machines.find(node.name);
      if (machine == world.machines.end()) return "";  // The name is temporarily misspelled.
      SubsystemStates& states = nodes_[node.name];
      states.reporting.update(is_reporting(node), world.now);
      states.engine.update(machine->second->is_docker_responsive(), world.now);
      states.clock.update(machine->second->clock_offset() == Duration{0}, world.now);
      std::string message =
          compare_subsystem(kEngine, states.engine, states.reporting, node.verdict, world.now);
      if (message.empty())
        message =
            compare_subsystem(kClock, states.clock, states.reporting, node.verdict, world.now);
      if (!message.empty()) return node.name.value + ": " + message;
    }
    update_servers(world, view);
    std::string message =
        compare_subsystem(kConsul, servers_.consul, servers_.reporting, view.verdict, world.now);
    if (!message.empty()) return message;
    return compare_subsystem(kSwarm, servers_.swarm, servers_.reporting, view.verdict, world.now);
  }

  void update_servers(const WorldState& world, const View& view) {
    bool reporting = true;
    bool votes = true;
    bool manages = true;
    // A classic swarm has no quorum of its own, so Skep must never report a problem with one.
    const bool classic = world.coordinator.has_classic_swarm();
    for (const NodeView& node : view.nodes) {
      if (!node.server) continue;
      reporting = reporting && nodes_.at(node.name).reporting.value &&
                  (classic || world.swarm.has_leader(node.name.value)) &&
                  !is_being_added(world, node);
      votes = votes && world.consul.is_active_voter(node.name);
      manages = manages && world.machines.at(node.name)->is_manager();
    }
    servers_.reporting.update(reporting, world.now);
    servers_.consul.update(votes && !world.consul.leader().empty(), world.now);
    servers_.swarm.update(classic || manages, world.now);
  }

  /// Reports a violation if actual and reported health have differed for longer than allowed.
  std::string compare_subsystem(const Subsystem& subsystem, const TrackedFlag& healthy,
                                const TrackedFlag& reporting, const coordinator::Verdict& verdict,
                                Tick now) {
    const Duration duration = now - std::max(healthy.since, reporting.since);
    if (!reporting.value || duration < subsystem.max_delay) return "";
    ++check_count_;
    const auto reported =
        std::ranges::find_if(verdict.conditions, [&](const ActiveCondition& condition) {
          return std::ranges::find(subsystem.reasons, condition.reason) != subsystem.reasons.end();
        });
    const std::string what(subsystem.what);
    if (reported == verdict.conditions.end()) {
      return healthy.value ? ""
                           : what + " has been unhealthy for " + format_duration(duration) +
                                 " without being reported";
    }
    const bool wrong = healthy.value && reported->severity >= Severity::Warning &&
                       reported->duration >= subsystem.max_delay;
    return wrong ? what + " has been healthy for " + format_duration(duration) +
                       " but is reported as \"" + reported->message + "\""
                 : "";
  }

  std::map<NodeId, TrackedFlag> synced_;
  std::map<NodeId, SubsystemStates> nodes_;
  SubsystemStates servers_;
  Tick command_started_at_{};
  Tick compared_at_{};  // The last call of compare_subsystems().
  Tick checked_at_{};
};

}  // namespace

std::unique_ptr<Checker> check_accurate_health() {
  return std::make_unique<AccurateHealth>();
}

}  // namespace skep::sim
