#include "coordinator/model/fleet.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "common/time.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/report.h"

namespace skep::coordinator {
namespace {

/// A host that exists does not boot for us: ssh has failed on it for so long, three times its limit
/// to connect, and the others go on without it.
constexpr Duration kExistingHostTimeout{30'000};
/// A wait so long after a failure is no part of it: a member that finds no group gives up after
/// 34 s and is started again (galera.md 1.3).
constexpr Duration kFailureResetWait{40'000};
/// No room of a node came to stand for so long, and no member runs there: it goes in circles.
/// Longer than the longest single room: a package transaction's 30 min in all.
constexpr Duration kReconcileProgressTimeout{2'100'000};

using namespace std::string_view_literals;
using protocol::ReconcilerState;
using protocol::Stage;

/// The last room of each stage: what is proved when the stage is.
constexpr std::array<std::pair<Stage, std::string_view>, 5> kLastReconcilerOfStage{{
    {Stage::Prepared, protocol::reconciler::kPosition},
    {Stage::Quorate, protocol::reconciler::kConsul},
    {Stage::Swarmed, protocol::reconciler::kSwarm},
    {Stage::Networked, protocol::reconciler::kNetwork},
    {Stage::Serving, protocol::reconciler::kGalera},
}};

bool is_verified(const NodeState& node, const ReconcilerStatus& reconciler, bool this_run_only) {
  if (reconciler.ready_generation == 0) return false;
  if (!this_run_only) return true;
  return reconciler.ready_generation >= node.first_generation && node.observed_in_this_run(reconciler);
}

/// A wait that holds is no failure any more; a short one between two failures is a part of them.
bool has_waited_long(const ReconcilerStatus& reconciler, Tick now) {
  return reconciler.report.state == ReconcilerState::Waiting && now - reconciler.state_since >= kFailureResetWait;
}

/// Few failures in a long time are tries that take long: an engine is restarted between them.
bool has_failed_persistently(const ReconcilerStatus& reconciler, Tick now) {
  if (!reconciler.failing_since || has_waited_long(reconciler, now)) return false;
  const Duration failing_for = now - *reconciler.failing_since;
  return failing_for > (reconciler.failures < kMinFailures ? kSlowFailureTimeout : kFailureTimeout);
}

/// Of two tellings of one pass, the longer holds the shorter; another pass begins anew.
std::uint32_t count_new_changes(const std::vector<std::string>& before, const std::vector<std::string>& now) {
  const bool same_pass =
      now.size() >= before.size() && std::equal(before.begin(), before.end(), now.begin());
  return static_cast<std::uint32_t>(same_pass ? now.size() - before.size() : now.size());
}

const protocol::Findings& findings_of(const ReconcilerStatus* reconciler) {
  static const protocol::Findings kNone;
  return reconciler == nullptr ? kNone : reconciler->report.findings;
}

/// A boot that ended does not come back; that of a machine made from this one's disk does.
void on_boot_id_changed(NodeState& node, const std::string& boot, Tick now) {
  if (boot != node.previous_boot_id) {
    node.alternating_since.reset();
  } else if (!node.alternating_since) {
    node.alternating_since = now;
  } else if (now - *node.alternating_since >= kCloneDetectionWindow) {
    node.cloned = true;
  }
  node.previous_boot_id = node.health->boot_id;
}

}  // namespace

bool may_be_cloned(const NodeState& node, Tick now) {
  return node.alternating_since && now - *node.alternating_since <= kCloneDetectionWindow + kHeartbeatInterval;
}

const protocol::Report& ReconcilerStatus::problem() const {
  return failing_since && report.state == ReconcilerState::Working ? last_failure : report;
}

const ReconcilerStatus* NodeState::reconciler(std::string_view reconciler_name) const {
  const auto found = reconcilers.find(reconciler_name);
  return found == reconcilers.end() ? nullptr : &found->second;
}

const protocol::PartitionFindings& NodeState::partition_findings() const {
  return findings_of(reconciler(protocol::reconciler::kPartition)).partition;
}

const protocol::PositionFindings& NodeState::position_findings() const {
  return findings_of(reconciler(protocol::reconciler::kPosition)).position;
}

const protocol::ConsulFindings& NodeState::consul_findings() const {
  return findings_of(reconciler(protocol::reconciler::kConsul)).consul;
}

const protocol::SwarmFindings& NodeState::swarm_findings() const {
  return findings_of(reconciler(protocol::reconciler::kSwarm)).swarm;
}

const protocol::NetworkFindings& NodeState::network_findings() const {
  return findings_of(reconciler(protocol::reconciler::kNetwork)).network;
}

const protocol::GaleraFindings& NodeState::galera_findings() const {
  return findings_of(reconciler(protocol::reconciler::kGalera)).galera;
}

bool NodeState::is_ready(std::string_view reconciler_name) const {
  const ReconcilerStatus* status = reconciler(reconciler_name);
  return status != nullptr && is_verified(*this, *status, true);
}

void NodeState::reset_progress() {
  reconcilers.clear();
  sent.reset();
  sent_at.reset();
  first_generation = 0;
  teardown_generation = 0;
}

NodeState* Fleet::find(const NodeId& node) {
  const auto found = index_by_name.find(node.value);
  return found == index_by_name.end() ? nullptr : &nodes[found->second];
}

const NodeState* Fleet::find(const NodeId& node) const {
  return const_cast<Fleet*>(this)->find(node);  // NOLINT: the same search, nothing is changed
}

Fleet make_fleet(const Config& config, Tick now) {
  Fleet fleet;
  for (const NodeConfig& node : config.nodes) {
    NodeState state;
    state.name = node.name;
    state.phase_since = now;
    state.last_progress = now;
    state.last_ready_at = now;
    state.silent_since = now;
    fleet.index_by_name[node.name.value] = fleet.nodes.size();
    fleet.nodes.push_back(std::move(state));
  }
  return fleet;
}

void advance_phase(NodeState& node, PhaseEvent event, Tick now) {
  const PhaseTransition* row = find_transition(node.phase, event);
  if (row == nullptr) return;
  const bool had_machine = node.phase != Phase::Unknown && node.phase != Phase::Absent;
  if (!had_machine || node.phase == Phase::Online) node.silent_since = now;
  node.phase = row->to;
  node.phase_message = row->message;
  node.phase_since = now;
  node.last_progress = now;
}

void update_node(NodeState& node, const protocol::Hello& hello, Tick now) {
  // Another boot: nothing that was proved before it is known to hold.
  const bool same_boot = node.hello && node.hello->boot_id == hello.boot_id;
  if (node.hello && !same_boot) node.reconcilers.clear();
  // Said again until somebody answers, and nobody has: two samples in a row would never come.
  const bool repeated = same_boot && !node.sent && node.phase == Phase::Online;
  if (!repeated) node.samples = 0;
  node.hello = hello;
  node.last_seen = now;
  node.acked_generation = 0;
  node.sent_at.reset();
  node.calls = CallState{.busy = node.calls.busy};
  advance_phase(node, PhaseEvent::Hello, now);
}

void update_node(NodeState& node, const protocol::Report& report, Tick now) {
  node.last_seen = now;
  node.acked_generation = std::max(node.acked_generation, report.generation);
  const auto [slot, inserted] = node.reconcilers.try_emplace(report.reconciler.value);
  if (inserted && node.reconcilers.size() > kMaxReconcilersPerNode) {
    node.reconcilers.erase(slot);
    return;
  }
  ReconcilerStatus& status = slot->second;
  const bool changed = inserted || status.report.state != report.state;
  const bool working = report.state == ReconcilerState::Working;
  const bool long_wait = has_waited_long(status, now);
  if (changed) status.state_since = now;
  if (changed || (working && status.report.message != report.message)) node.last_progress = now;
  if (status.report.findings.galera.restorable_view != report.findings.galera.restorable_view) {
    node.view_since = now;
  }
  status.observed_at = now - report.age;
  // An agent tells all rooms anew under each goal: what it did before this run is not of this run.
  const bool in_this_run = node.first_generation != 0 && report.generation >= node.first_generation;
  if (in_this_run && (working || status.observed_at >= node.first_sent_at)) {
    status.changes += count_new_changes(status.counted_changes, report.changes);
    status.counted_changes = report.changes;
    status.probes = std::max(status.probes, report.observations);
  }
  status.report = report;
  status.received_at = now;
  if (long_wait || report.state == ReconcilerState::Ready) {
    status.failing_since.reset();
    status.failures = 0;
  }
  if (report.state == ReconcilerState::Ready) {
    if (changed) node.last_ready_at = now;
    status.waiting_since.reset();
    status.ready_generation = std::max<Generation>(report.generation, 1);
    return;
  }
  // While it looks again it still stands as it was last proved.
  if (!working) status.ready_generation = 0;
  if (report.state == ReconcilerState::Waiting && !status.waiting_since) status.waiting_since = now;
  if (report.state != ReconcilerState::Failed) return;
  if (changed) ++status.failures;
  status.last_failure = report;
  if (!status.failing_since) status.failing_since = now;
}

void update_node(NodeState& node, const protocol::Health& health, Tick now) {
  node.last_seen = now;
  const bool same_boot = node.health && node.health->boot_id == health.boot_id;
  if (node.health && !same_boot) on_boot_id_changed(node, health.boot_id, now);
  // A peer that connects again replays what it could not send before.
  if (same_boot && health.sequence <= node.health->sequence) return;
  // What clients write moves a member that catches up, and nobody else.
  const bool catching_up = health.galera.state != "Synced";
  if (!node.health || node.health->galera.phase != health.galera.phase ||
      node.health->galera.probe_error != health.galera.probe_error ||
      node.health->galera.state != health.galera.state ||
      (catching_up && node.health->galera.last_committed != health.galera.last_committed)) {
    node.last_progress = now;
  }
  ++node.samples;
  const bool primary = health.galera.answered && health.galera.cluster_status == "Primary";
  const bool maybe_primary = primary || health.galera.may_serve;
  if (maybe_primary) node.non_primary_since.reset();
  if (!maybe_primary && !node.non_primary_since) node.non_primary_since = now;
  if (health.galera.state.starts_with("Donor")) node.last_donor_at = now;
  // Its last word on it: an agent that started again knows of no goal, even if its Hello got lost.
  node.acked_generation = health.generation;
  node.health = health;
}

namespace {

template <typename IsReady>
Stage last_stage(const NodeState& node, const IsReady& ready) {
  if (!node.hello) {
    if (node.phase == Phase::Enrolled) return Stage::Enrolled;
    return node.phase == Phase::Reachable ? Stage::Reachable : Stage::Ordered;
  }
  std::optional<Stage> broken;  // the first with a room that does not stand
  for (const auto& [name, reconciler] : node.reconcilers) {
    if ((broken && reconciler.report.stage >= *broken) || ready(reconciler)) continue;
    broken = reconciler.report.stage;
    if (*broken <= kLastReconcilerOfStage.front().first) return Stage::Enrolled;
  }
  Stage stage = Stage::Enrolled;
  for (const auto& [reached, last] : kLastReconcilerOfStage) {
    if ((broken && reached >= *broken) || node.reconciler(last) == nullptr) return stage;
    stage = reached;
  }
  return stage;
}

}  // namespace

protocol::Stage verified_stage(const NodeState& node, bool this_run_only) {
  return last_stage(node,
                    [&](const ReconcilerStatus& reconciler) { return is_verified(node, reconciler, this_run_only); });
}

protocol::Stage verified_stage_since(const NodeState& node, Generation since) {
  // An agent that has just started names no goal until it is told one.  What it works on is what it
  // kept last, or, cut between its two writes, the one before: near enough for a table, and for no
  // decision.
  const Generation persisted = node.hello ? node.hello->persistent_state.generation : 0;
  return last_stage(node, [&](const ReconcilerStatus& reconciler) {
    // What runs by former settings serves all the same.
    return reconciler.ready_generation > since || reconciler.report.reconciler.value == protocol::reconciler::kSettings ||
           (reconciler.ready_generation > 0 && reconciler.report.generation == 0 && persisted > since);
  });
}

const ReconcilerStatus* blocking_reconciler(const NodeState& node) {
  const ReconcilerStatus* worst = nullptr;
  // The first in the climb: what a later room said lately may be old, as it is not come to; that of
  // an earlier run is.
  const auto rank = [&node](const ReconcilerStatus& reconciler) {
    const ReconcilerState state = reconciler.report.state;
    int order = 3;
    if (state == ReconcilerState::Waiting) order = 2;
    if (state == ReconcilerState::Failed || reconciler.failing_since) order = 1;
    if (state == ReconcilerState::Refused) order = 0;
    return std::tuple(order == 3, !node.observed_in_this_run(reconciler), order, reconciler.report.stage);
  };
  for (const auto& [name, reconciler] : node.reconcilers) {
    if (std::get<0>(rank(reconciler))) continue;
    if (worst == nullptr || rank(reconciler) < rank(*worst)) worst = &reconciler;
  }
  if (worst == nullptr || !waits_for_permit(worst->report)) return worst;
  // That holds up no later room, and may never come before a person has acted there.
  for (const auto& [name, reconciler] : node.reconcilers) {
    if (waits_for_operator(reconciler.report)) return &reconciler;
  }
  return worst;
}

Reason connection_reason(const NodeState& node) {
  const bool call_failed = node.calls.failures > 0;
  switch (node.phase) {
    case Phase::Unknown:
      return Reason::AwaitingProvider;
    case Phase::Absent:
      return call_failed ? Reason::ProvisioningFailed : Reason::MachineOff;
    case Phase::Booting:
      return Reason::AwaitingSsh;
    case Phase::Reachable:
    case Phase::Online:  // The only call for a connected node is an agent upgrade.
      return call_failed ? Reason::AgentInstallFailed : Reason::AgentInstalling;
    case Phase::Enrolled:
      return Reason::AgentNotConnected;
    case Phase::Lost:
      return Reason::AgentSilent;
    case Phase::Refused:
      break;
  }
  return Reason::OperatorRequired;
}

std::optional<Error> stuck_error(const NodeState& node, Tick now) {
  if (node.refused) return node.refused;
  for (const auto& [name, reconciler] : node.reconcilers) {
    // `down` has rooms of its own; what another goal was refused is nothing to it.
    if (reconciler.report.generation < node.teardown_generation) continue;
    // What was wrong in an earlier run is looked at once more first; by now it may wait behind
    // another room, which is the one to name.
    if (!node.observed_in_this_run(reconciler)) continue;
    const bool refused = reconciler.report.state == ReconcilerState::Refused;
    // Behind a gate that has closed since it is not tried, and that gate opens for nobody who is
    // stuck.
    const bool tried = !node.sent || node.sent->down || reconciler.report.stage <= node.sent->target_stage;
    if (refused || (tried && has_failed_persistently(reconciler, now))) return timeout_error(reconciler.problem());
  }
  const bool running = node.health && node.health->galera.container_running;
  if (node.phase == Phase::Online && node.sent && !running && now - node.last_ready_at > kReconcileProgressTimeout &&
      verified_stage(node, true) < node.sent->target_stage) {
    const ReconcilerStatus* reconciler = blocking_reconciler(node);
    if (reconciler != nullptr) return timeout_error(reconciler->problem());
    return Error{Code::TimedOut, "no room has come to stand", Reason::NoProgress};
  }
  const bool existing_host = node.machine && node.machine->kind == kHostKind && !node.hello;
  const Duration timeout = existing_host ? kExistingHostTimeout : kEnrollTimeout;
  if (node.calls.failing_since && now - *node.calls.failing_since > timeout) {
    return Error{Code::TimedOut, node.calls.message, connection_reason(node)};
  }
  const bool should_be_online =
      node.phase != Phase::Online && node.phase != Phase::Unknown && node.phase != Phase::Absent;
  if (should_be_online && !node.calls.busy && now - node.silent_since > kEnrollTimeout) {
    return Error{Code::TimedOut, node.phase_message, connection_reason(node)};
  }
  return std::nullopt;
}

std::string describe_node(const NodeState& node) {
  const std::string& name = node.name.value;
  switch (node.phase) {
    case Phase::Unknown:
    case Phase::Absent:
      return name + " has no running machine yet";
    case Phase::Booting:
      return name + " boots";
    case Phase::Reachable:
      return name + " gets its agent";
    case Phase::Enrolled:
      return name + " has yet to dial";
    case Phase::Lost:
      return name + " is lost";
    case Phase::Refused:
      return name + " is refused";
    case Phase::Online:
      break;
  }
  const ReconcilerStatus* reconciler = blocking_reconciler(node);
  if (reconciler != nullptr && reconciler->report.state == ReconcilerState::Refused) {
    return name + " is refused at " + reconciler->report.reconciler.value;
  }
  if (reconciler != nullptr && reconciler->failing_since) return name + " fails at " + reconciler->report.reconciler.value;
  const Stage stage = verified_stage(node, true);
  return stage < Stage::Prepared ? name + " still prepares"
                                 : name + " is " + std::string(protocol::to_string(stage));
}

}  // namespace skep::coordinator
