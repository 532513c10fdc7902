#include "coordinator/model/nodes/fleet.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "common/reasons/docker.h"
#include "common/reasons/galera.h"
#include "common/reasons/health.h"
#include "common/reasons/policy.h"
#include "common/time.h"
#include "coordinator/config/zones.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/report.h"
#include "coordinator/model/nodes/servers.h"

namespace skep::coordinator {
namespace {

/// How long SSH may fail on an existing host, which needs no time to boot: three connect timeouts.
constexpr Duration kExistingHostTimeout{30'000};
/// A wait this long ends a series of failures. It exceeds the 34 s after which a member that finds
/// no cluster exits and is restarted (galera.md 1.3).
constexpr Duration kFailureResetWait{40'000};
/// A node without a running member is stuck if no reconciler becomes ready for this long. The
/// slowest legitimate step, a package transaction, may take 30 minutes.
constexpr Duration kReconcileProgressTimeout{2'100'000};

/// After this many failed joins in a row, only the one that is under way counts as progress.
constexpr std::uint32_t kMaxFailedJoins = 3;

using protocol::ReconcilerState;
using protocol::Stage;

/// A stage cannot be complete before its last reconciler has reported.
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
  return reconciler.ready_generation >= node.spec.first_generation &&
         node.observed_in_this_run(reconciler);
}

bool has_waited_long(const ReconcilerStatus& reconciler, Tick now) {
  return reconciler.report.state == ReconcilerState::Waiting &&
         now - reconciler.state_since >= kFailureResetWait;
}

bool has_failed_persistently(const ReconcilerStatus& reconciler, Tick now) {
  if (!reconciler.failing_since || has_waited_long(reconciler, now)) return false;
  const Duration failing_for = now - *reconciler.failing_since;
  return failing_for > (reconciler.failures < kMinFailures ? kSlowFailureTimeout : kFailureTimeout);
}

/// Reports within one pass extend the same list of changes. A new pass starts a new list.
std::uint32_t count_new_changes(const std::vector<std::string>& before,
                                const std::vector<std::string>& now) {
  const bool same_pass =
      now.size() >= before.size() && std::equal(before.begin(), before.end(), now.begin());
  return static_cast<std::uint32_t>(same_pass ? now.size() - before.size() : now.size());
}

const protocol::Findings& findings_of(const ReconcilerStatus* reconciler) {
  static const protocol::Findings kNone;
  return reconciler == nullptr ? kNone : reconciler->report.findings;
}

/// An old boot ID never returns after a reboot, but it does if the machine was cloned.
void on_boot_id_changed(NodeState& node, const std::string& boot, Tick now) {
  if (boot != node.history.previous_boot_id) {
    node.history.alternating_since.reset();
  } else if (!node.history.alternating_since) {
    node.history.alternating_since = now;
  } else if (now - *node.history.alternating_since >= kCloneDetectionWindow) {
    node.history.cloned = true;
  }
  node.history.previous_boot_id = node.health->boot_id;
}

bool is_joining(const protocol::GaleraSample& member) {
  using enum protocol::GaleraPhase;
  return member.phase == Starting || member.phase == Sst || member.phase == Ist ||
         member.phase == CatchingUp;
}

/// Follows the member's join from the node's last sample to `member`.
void track_join(NodeState& node, const protocol::GaleraSample& member, Tick now) {
  if (node.arbitrator || !node.health) return;
  const protocol::GaleraSample& before = node.health->galera;
  if (member.state == "Synced") {
    if (is_joining(before)) node.history.join_progress_at = now;
    node.history.failed_joins = 0;
  } else if (is_joining(member)) {
    // The agents of 1.0 do not count applied write sets in `stalled`.
    const bool applied = before.answered && member.last_committed > before.last_committed;
    const Duration idle = applied ? Duration{0} : std::max(member.transfer.stalled, Duration{0});
    if (idle < kStallTimeout)
      node.history.join_progress_at = std::max(node.history.join_progress_at, now - idle);
  } else if (before.container_running && !member.container_running && before.state != "Synced") {
    if (++node.history.failed_joins >= kMaxFailedJoins) node.history.join_progress_at = Tick{};
  }
}

/// Returns when the node last made progress that a restart loop cannot imitate.
Tick last_advance(const NodeState& node) {
  return std::max(node.last_ready_at, node.history.join_progress_at);
}

}  // namespace

bool is_shutting_down(const NodeState& node) {
  const ReconcilerStatus* galera = node.reconciler(protocol::reconciler::kGalera);
  return node.phase == Phase::Online && galera != nullptr &&
         galera->report.reason == Reason::MemberStopping;
}

const protocol::TaskStatus* task_status(const NodeState& node,
                                        const std::optional<protocol::TaskSpec>& task) {
  const bool reported = task && node.phase == Phase::Online && node.health && node.health->task &&
                        node.health->task->id == task->id;
  return reported ? &*node.health->task : nullptr;
}

Tick last_join_progress(const Fleet& fleet) {
  Tick latest{};
  for (const NodeState& node : fleet.nodes)
    latest = std::max(latest, node.history.join_progress_at);
  return latest;
}

bool may_be_cloned(const NodeState& node, Tick now) {
  return node.history.alternating_since &&
         now - *node.history.alternating_since <= kCloneDetectionWindow + kHeartbeatInterval;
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

bool NodeState::has_encrypted_disk() const {
  const ReconcilerStatus* partition = reconciler(protocol::reconciler::kPartition);
  return partition != nullptr && partition->report.findings.partition.encrypted;
}

bool NodeState::has_current_sample() const {
  return phase == Phase::Online && history.samples > 0 && health.has_value();
}

bool NodeState::has_recent_sample(Tick now) const {
  return has_current_sample() && last_seen && now - *last_seen <= 2 * kHeartbeatInterval;
}

bool NodeState::is_ready(std::string_view reconciler_name) const {
  const ReconcilerStatus* status = reconciler(reconciler_name);
  return status != nullptr && is_verified(*this, *status, true);
}

void NodeState::reset_progress() {
  reconcilers.clear();
  spec.sent.reset();
  spec.sent_at.reset();
  spec.first_generation = 0;
  spec.teardown_generation = 0;
}

NodeState* Fleet::find(const NodeId& node) {
  const auto found = index_by_name.find(node.value);
  return found == index_by_name.end() ? nullptr : &nodes[found->second];
}

const NodeState* Fleet::find(const NodeId& node) const {
  return const_cast<Fleet*>(this)->find(node);  // NOLINT: find() modifies nothing.
}

Fleet make_fleet(const Config& config, Tick now) {
  std::vector<const NodeConfig*> servers;
  for (const NodeConfig& node : config.nodes) servers.push_back(&node);
  const std::size_t count = server_count(servers.size(), config.max_servers);
  spread_over_zones(servers, count, [](const NodeConfig* node) { return node->zone; });
  servers.resize(count);

  Fleet fleet;
  for (const NodeConfig& node : config.nodes) {
    NodeState state;
    state.name = node.name;
    state.arbitrator = node.role == NodeRole::Arbitrator;
    state.server = std::ranges::count(servers, &node) > 0;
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
  // A reboot invalidates every earlier report.
  const bool same_boot = node.hello && node.hello->boot_id == hello.boot_id;
  if (node.hello && !same_boot) node.reconcilers.clear();
  // An agent repeats its Hello until it gets a spec. Resetting the count each time would keep it
  // from ever reaching two samples.
  const bool repeated = same_boot && !node.spec.sent && node.phase == Phase::Online;
  if (!repeated) node.history.samples = 0;
  node.hello = hello;
  node.last_seen = now;
  node.spec.acked_generation = 0;
  node.spec.sent_at.reset();
  node.provisioning.calls = CallState{.busy = node.provisioning.calls.busy};
  advance_phase(node, PhaseEvent::Hello, now);
}

void update_node(NodeState& node, const protocol::Report& report, Tick now) {
  node.last_seen = now;
  node.spec.acked_generation = std::max(node.spec.acked_generation, report.generation);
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
  if (report.reason == Reason::CrashRecoveryRunning && status.report.message != report.message)
    node.history.join_progress_at = now;
  if (status.report.findings.galera.restorable_view != report.findings.galera.restorable_view) {
    node.history.view_since = now;
  }
  status.observed_at = now - report.age;
  // An agent repeats its reports for each new spec. Do not count work from before this run.
  const bool in_this_run =
      node.spec.first_generation != 0 && report.generation >= node.spec.first_generation;
  if (in_this_run && (working || status.observed_at >= node.spec.first_sent_at)) {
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
  // A reconciler stays verified while it rechecks.
  if (!working) status.ready_generation = 0;
  if (report.state == ReconcilerState::Waiting && !status.waiting_since) status.waiting_since = now;
  if (report.state != ReconcilerState::Failed) return;
  if (changed) ++status.failures;
  status.last_failure = report;
  if (!status.failing_since) status.failing_since = now;
}

void update_node(NodeState& node, const protocol::Health& health, Tick now) {
  const bool same_boot = node.health && node.health->boot_id == health.boot_id;
  if (node.health && !same_boot) on_boot_id_changed(node, health.boot_id, now);
  // After reconnecting, an agent delivers old samples that were still queued. An agent that sends
  // no others counts as silent, or its last sample would look current forever.
  if (same_boot && health.sequence <= node.health->sequence) return;
  node.last_seen = now;
  // A rising seqno is progress only for a member that is catching up.
  const bool catching_up = health.galera.state != "Synced";
  if (!node.health || node.health->galera.phase != health.galera.phase ||
      node.health->galera.probe_error != health.galera.probe_error ||
      node.health->galera.state != health.galera.state ||
      (catching_up && node.health->galera.last_committed != health.galera.last_committed)) {
    node.last_progress = now;
  }
  track_join(node, health.galera, now);
  // The agent kills a member whose shutdown has stalled.
  if (is_shutting_down(node)) node.history.join_progress_at = now;
  ++node.history.samples;
  node.history.sample_at = now;
  const bool primary = health.galera.answered && health.galera.cluster_status == "Primary";
  const bool maybe_primary = primary || health.galera.may_serve;
  if (maybe_primary) node.history.non_primary_since.reset();
  if (!maybe_primary && !node.history.non_primary_since) node.history.non_primary_since = now;
  if (health.galera.state.starts_with("Donor")) node.history.last_donor_at = now;
  // This may decrease: a restarted agent reports generation 0, and its Hello may have been lost.
  node.spec.acked_generation = health.generation;
  node.health = health;
}

namespace {

template <typename IsReady>
Stage last_stage(const NodeState& node, const IsReady& ready) {
  if (!node.hello) {
    if (node.phase == Phase::Enrolled) return Stage::Enrolled;
    return node.phase == Phase::Reachable ? Stage::Reachable : Stage::Ordered;
  }
  std::optional<Stage> broken;  // The first stage with a reconciler that is not ready.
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
  return last_stage(node, [&](const ReconcilerStatus& reconciler) {
    return is_verified(node, reconciler, this_run_only);
  });
}

protocol::Stage verified_stage_since(const NodeState& node, Generation since) {
  // A restarted agent reports generation 0 until it is sent a spec. It works on its persisted
  // generation, or on the previous one if it crashed while saving. That is close enough to display.
  const Generation persisted = node.hello ? node.hello->persistent_state.generation : 0;
  return last_stage(node, [&](const ReconcilerStatus& reconciler) {
    // A member is serving even if it still has its old settings, or its proxy is down.
    return reconciler.ready_generation > since ||
           reconciler.report.reconciler.value == protocol::reconciler::kSettings ||
           reconciler.report.reconciler.value == protocol::reconciler::kSoftware ||
           reconciler.report.reconciler.value == protocol::reconciler::kBackup ||
           reconciler.report.reconciler.value == protocol::reconciler::kProxy ||
           reconciler.report.reconciler.value == protocol::reconciler::kManagerImage ||
           reconciler.report.reconciler.value == protocol::reconciler::kManager ||
           (reconciler.ready_generation > 0 && reconciler.report.generation == 0 &&
            persisted > since);
  });
}

const ReconcilerStatus* blocking_reconciler(const NodeState& node) {
  const ReconcilerStatus* worst = nullptr;
  // Prefer reports from this run, then the worst state, then the earliest stage. Later reconcilers
  // are not reached, so their reports may be out of date.
  const auto rank = [&node](const ReconcilerStatus& reconciler) {
    const ReconcilerState state = reconciler.report.state;
    int order = 3;
    if (state == ReconcilerState::Waiting) order = 2;
    if (state == ReconcilerState::Failed || reconciler.failing_since) order = 1;
    if (state == ReconcilerState::Refused) order = 0;
    return std::tuple(order == 3, !node.observed_in_this_run(reconciler), order,
                      reconciler.report.stage);
  };
  for (const auto& [name, reconciler] : node.reconcilers) {
    if (std::get<0>(rank(reconciler))) continue;
    if (worst == nullptr || rank(reconciler) < rank(*worst)) worst = &reconciler;
  }
  if (worst == nullptr || !waits_for_permit(worst->report)) return worst;
  // Waiting for a permit blocks no later reconciler, and may last until the operator has fixed one.
  for (const auto& [name, reconciler] : node.reconcilers) {
    if (waits_for_operator(reconciler.report)) return &reconciler;
  }
  return worst;
}

const protocol::Report* crash_loop_report(const NodeState& node) {
  const ReconcilerStatus* galera = node.reconciler(protocol::reconciler::kGalera);
  const bool looping = node.phase == Phase::Online && galera != nullptr &&
                       galera->report.reason == Reason::MemberCrashLoop;
  return looping ? &galera->report : nullptr;
}

ReasonCode connection_reason(const NodeState& node) {
  const bool call_failed = node.provisioning.calls.failures > 0;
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

bool awaits_image(const NodeState& node) {
  for (const char* name : {protocol::reconciler::kImages, protocol::reconciler::kSettings}) {
    const ReconcilerStatus* status = node.reconciler(name);
    if (status != nullptr && status->report.reason == Reason::AwaitingImage) return true;
  }
  return false;
}

std::optional<Error> delivery_error(const NodeState& node, Tick now) {
  const DeliveryState& delivery = node.delivery;
  // An attempt in flight may be a slow upload that succeeds.
  if (!delivery.error || delivery.calls.busy) return std::nullopt;
  const bool lasting = delivery.error->code == Code::Refused ||
                       now - delivery.calls.failing_since.value_or(now) > kFailureTimeout;
  return lasting ? delivery.error : std::nullopt;
}

std::optional<Error> stuck_error(const NodeState& node, Tick now) {
  if (node.refused) return node.refused;
  if (auto error = delivery_error(node, now); error && awaits_image(node)) return error;
  for (const auto& [name, reconciler] : node.reconcilers) {
    // Problems with an earlier spec do not affect a teardown.
    if (reconciler.report.generation < node.spec.teardown_generation) continue;
    // A problem from an earlier run counts only once it has been observed again.
    if (!node.observed_in_this_run(reconciler)) continue;
    const bool refused = reconciler.report.state == ReconcilerState::Refused;
    // Behind a closed gate a reconciler is not retried. Counting its old failure would deadlock,
    // because the gate does not open for a stuck node.
    const bool tried = !node.spec.sent || node.spec.sent->down ||
                       reconciler.report.stage <= node.spec.sent->target_stage;
    if (refused || (tried && has_failed_persistently(reconciler, now)))
      return timeout_error(reconciler.problem());
  }
  const bool running = node.health && node.health->galera.container_running;
  if (node.phase == Phase::Online && node.spec.sent && !running &&
      now - last_advance(node) > kReconcileProgressTimeout &&
      verified_stage(node, true) < node.spec.sent->target_stage) {
    const ReconcilerStatus* reconciler = blocking_reconciler(node);
    if (reconciler != nullptr) return timeout_error(reconciler->problem());
    return Error{Code::TimedOut, "setup is making no progress", Reason::NoProgress};
  }
  const bool existing_host = node.machine && node.machine->kind == kHostKind && !node.hello;
  const Duration timeout = existing_host ? kExistingHostTimeout : kEnrollTimeout;
  if (node.provisioning.calls.failing_since &&
      now - *node.provisioning.calls.failing_since > timeout) {
    return Error{Code::TimedOut, node.provisioning.calls.message, connection_reason(node)};
  }
  const bool should_be_online =
      node.phase != Phase::Online && node.phase != Phase::Unknown && node.phase != Phase::Absent;
  if (should_be_online && !node.provisioning.calls.busy &&
      now - node.silent_since > kEnrollTimeout) {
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
      return name + " is booting";
    case Phase::Reachable:
      return name + " is being enrolled";
    case Phase::Enrolled:
      return name + " has not connected yet";
    case Phase::Lost:
      return name + " is unreachable";
    case Phase::Refused:
      return name + " needs operator action";
    case Phase::Online:
      break;
  }
  const ReconcilerStatus* reconciler = blocking_reconciler(node);
  if (reconciler != nullptr && reconciler->report.state == ReconcilerState::Refused) {
    return name + " needs operator action in step " + reconciler->report.reconciler.value;
  }
  if (reconciler != nullptr && reconciler->failing_since)
    return name + " is failing in step " + reconciler->report.reconciler.value;
  const Stage stage = verified_stage(node, true);
  return stage < Stage::Prepared ? name + " is still being prepared"
                                 : name + " is at stage " + std::string(protocol::to_string(stage));
}

}  // namespace skep::coordinator
