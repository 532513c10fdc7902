#include "coordinator/core/agent_sessions.h"

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <utility>

#include "common/explanation.h"
#include "common/limits.h"
#include "common/reasons/agent.h"
#include "common/reasons/policy.h"
#include "common/time.h"
#include "coordinator/core/call_scheduler.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/donor.h"
#include "coordinator/model/nodes/report.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/explain/view_builder.h"

namespace skep::coordinator {
namespace {

/// An enrolled agent normally connects within 1 s. After this timeout, SSH is tried instead.
constexpr Duration kAgentConnectTimeout{4'000};
/// How often an agent may reject its spec before the operator is told. Five rejections take 10 s,
/// which is enough to ride out a briefly full disk.
constexpr std::uint32_t kMaxSpecRefusals = 5;
/// The minimum time between scans for silent agents, so that not every message causes a scan.
constexpr Duration kSilenceCheckInterval{50};

/// A standby takes over from a service that leaves the nodes without a relay for kTakeoverAfter.
constexpr Duration kRelayRetryWithStandby{3'000};
/// A higher value would be an attempt to make the counter overflow.
constexpr std::uint64_t kMaxPlausibleRevision = std::uint64_t{1} << 48U;

using protocol::ReconcilerState;

EventKind event_for_state(ReconcilerState state) {
  switch (state) {
    case ReconcilerState::Pending:
      return EventKind::ReconcilerPending;
    case ReconcilerState::Working:
      return EventKind::ReconcilerStarted;
    case ReconcilerState::Waiting:
      return EventKind::ReconcilerWaiting;
    case ReconcilerState::Ready:
      return EventKind::ReconcilerReady;
    case ReconcilerState::Failed:
      return EventKind::ReconcilerFailed;
    case ReconcilerState::Refused:
      return EventKind::ReconcilerRefused;
  }
  return EventKind::ReconcilerPending;
}

/// Compares the fields that gates and operators wait for. Seqno, load and transfer progress change
/// all the time and are ignored.
bool member_state_changed(const protocol::GaleraSample& before, const protocol::GaleraSample& now) {
  const auto significant = [](const protocol::GaleraSample& sample) {
    return std::tie(sample.container_running, sample.answered, sample.may_serve, sample.ready,
                    sample.size, sample.arbitrators, sample.state, sample.cluster_status,
                    sample.state_uuid, sample.view, sample.fault);
  };
  return significant(before) != significant(now);
}

/// Returns true if `health` adds nothing that a decision depends on.
bool is_unchanged_sample(const NodeState& node, const protocol::Health& health) {
  return node.health && node.history.samples >= 2 && node.health->boot_id == health.boot_id &&
         !member_state_changed(node.health->galera, health.galera) &&
         node.health->routing == health.routing && node.health->task == health.task &&
         node.health->generation == health.generation && node.health->stage == health.stage &&
         node.health->preconditions == health.preconditions &&
         std::min(node.health->good_samples, kMinGoodSamples) ==
             std::min(health.good_samples, kMinGoodSamples);
}

/// Logs a new writer when the first node reports it. Call this before the report is applied.
void log_writer_change(RunState& run, const protocol::RoutingStatus& report) {
  const std::uint64_t known = writer_version(run.fleet(), run.now().tick);
  if (known == 0 || report.version <= known || run.fleet().find(report.writer) == nullptr) return;
  run.log_event(report.writer, "", EventKind::WriterChanged, "became the writer");
}

/// Returns true if `report` can open or close a gate: it has new findings, makes findings fresh
/// enough to use, or starts or ends a failure or a permit request. Mere progress cannot. The caller
/// checks separately whether the node's stage changed.
bool affects_decisions(const NodeState& node, const ReconcilerStatus& before,
                       const protocol::Report& report, Tick now) {
  if (report.state == ReconcilerState::Working) return false;
  const auto is_failure = [](ReconcilerState state) {
    return state == ReconcilerState::Failed || state == ReconcilerState::Refused;
  };
  const Tick observed_at = now - report.age;
  const bool same_freshness =
      (before.observed_at >= node.spec.generation_sent_at) ==
          (observed_at >= node.spec.generation_sent_at) &&
      (before.observed_at >= node.spec.first_sent_at) == (observed_at >= node.spec.first_sent_at);
  const bool state_changed = before.report.state != report.state;
  return (state_changed && (is_failure(report.state) || is_failure(before.report.state))) ||
         (!same_freshness &&
          (report.findings != protocol::Findings{} || waits_for_permit(report))) ||
         waits_for_permit(before.report) != waits_for_permit(report) ||
         before.report.findings != report.findings ||
         before.report.join_tokens != report.join_tokens;
}

/// Returns an error if the agent's persistent state contradicts the ledger.
std::optional<Error> check_agent_state(const ClusterState& state,
                                       const protocol::PersistentState& agent) {
  if (agent.cluster.empty()) return std::nullopt;
  if (agent.cluster != state.get(fact::kClusterId)) {
    return refusal(Reason::WrongCluster,
                   "the agent belongs to another cluster (ID " + agent.cluster.value +
                       "), so the node was not changed. Run skep in that cluster's directory");
  }
  const Term term = state.get(fact::kTerm);
  RETURN_IF_ERROR(check_ledger_is_current(agent, term, credential_revision(state.facts)));
  if (agent.term == term && !agent.instance.empty() &&
      agent.instance != state.get(fact::kInstanceId)) {
    return refusal(Reason::TermConflict,
                   "another copy of this ledger (Skep's record of the cluster) already manages "
                   "the node. Use that copy. If it is lost, move .skep/ledger.db* elsewhere and "
                   "run `skep state adopt`");
  }
  if (agent.restore_epoch > state.get(fact::kRestoreEpoch)) {
    return refusal(Reason::LedgerOutdated,
                   std::string("the node knows of a restore that is not recorded here: ") +
                       kOutdatedLedgerAdvice);
  }
  if (agent.epoch > state.get(fact::kEpoch)) {
    return refusal(Reason::LedgerOutdated,
                   "the node knows of Galera bootstrap attempt " + std::to_string(agent.epoch) +
                       ", but the last attempt recorded here is " +
                       std::to_string(state.get(fact::kEpoch)) + ": " + kOutdatedLedgerAdvice);
  }
  // Every bootstrap is recorded before it is sent. Comparing epochs is not enough, because an old
  // copy may have started later epochs of its own.
  if (agent.term == term && agent.bootstrap_epoch > 0 &&
      bootstrap_intent(state, agent.bootstrap_epoch) == nullptr) {
    return refusal(Reason::LedgerOutdated,
                   "the node was asked to bootstrap Galera (attempt " +
                       std::to_string(agent.bootstrap_epoch) +
                       "), but that bootstrap is not recorded here: " + kOutdatedLedgerAdvice);
  }
  return std::nullopt;
}

/// Logs the repairs that are new in `health`. An earlier run may have logged those of the first
/// one.
void log_repairs(RunState& run, const NodeState& node, const protocol::Health& health) {
  if (!node.health || health.sequence <= node.health->sequence) return;
  for (const protocol::RepairedPrecondition& repair : health.preconditions.repaired) {
    if (std::ranges::count(node.health->preconditions.repaired, repair) > 0) continue;
    run.log_event(node.name, "", EventKind::PreconditionRepaired,
                  repair.message + " (" + std::string(to_string(repair.reason)) + ")");
  }
}

/// Two machines with one key cannot be distinguished, and a bootstrap order could reach both.
Error duplicate_node_error(const NodeId& node) {
  const std::string& name = node.value;
  // Stopping the agent is not enough: Consul and MariaDB keep running, and Consul starts at boot.
  return {Code::Refused,
          "two machines are connected as " + name +
              " with the same key, so neither is being managed. One is a clone or a restored "
              "backup. Power off the wrong one, or run `systemctl disable --now skep-agent "
              "docker.socket docker` on it. Then run `skep up`",
          Reason::DuplicateNode};
}

/// The teardown of a rebuild has reconcilers that the node does not run afterwards, such as those
/// of the other kind of swarm. Their last reports would hold back its stage forever.
void drop_reports_of_erasure(const ClusterState& state, NodeState& node) {
  const bool rebuilt =
      state.has(fact::kRebuilding) || node.reconciler(protocol::reconciler::kErasure) != nullptr;
  if (!rebuilt || state.has(fact::kErasure)) return;
  std::erase_if(node.reconcilers, [&](const auto& entry) {
    return entry.second.report.generation < node.spec.first_generation;
  });
}

}  // namespace

bool AgentSessions::on_message(const MessageReceived& event) {
  NodeState* node = run_.fleet().find(event.node);
  // Ignore agents that are not in the roster.
  if (node == nullptr) return false;
  if (const auto* hello = std::get_if<protocol::Hello>(&event.message)) {
    on_hello(*node, *hello);
  } else if (const auto* report = std::get_if<protocol::Report>(&event.message)) {
    return on_report(*node, *report);
  } else if (const auto* health = std::get_if<protocol::Health>(&event.message)) {
    const bool unchanged = node->phase == Phase::Online && is_unchanged_sample(*node, *health);
    const bool state_changed = !node->health || node->health->routing != health->routing ||
                               member_state_changed(node->health->galera, health->galera);
    if (state_changed) log_writer_change(run_, health->routing);
    log_repairs(run_, *node, *health);
    update_node(*node, *health, run_.now().tick);
    if (node->history.cloned && node->phase != Phase::Refused)
      run_.refuse(*node, duplicate_node_error(node->name));
    if (node->health == *health) monitor_.add_sample(*node, run_.state(), run_.now());
    if (state_changed) run_.invalidate_health();
    // After a short outage the connection survives and no new Hello arrives, so a sample also
    // brings the node back online.
    if (node->hello && node->last_seen == run_.now().tick)
      run_.transition(*node, PhaseEvent::Hello);
    return !unchanged;
  } else if (const auto* log = std::get_if<protocol::LogLines>(&event.message)) {
    on_donor_log(*node, *log);
  } else if (const auto* exited = std::get_if<protocol::MemberExited>(&event.message)) {
    exit_relay_.on_report(*node, *exited);
    return false;
  } else if (const auto* refusal = std::get_if<protocol::Refusal>(&event.message)) {
    // The node's problem has already been reported.
    if (node->refused) return false;
    run_.log_event(node->name, "", EventKind::AgentRefused, refusal->message);
    // Only the refusal of a spec counts, not that of a log request. The spec is resent a few times
    // first, because the cause may be temporary.
    if (!node->spec.sent || node->spec.acked_generation >= node->spec.assign.generation)
      return true;
    if (++node->spec.refusals < kMaxSpecRefusals) return true;
    // The node stays online, because the agent may still accept the spec later.
    node->refused =
        Error{Code::Refused, "the agent rejected its spec: " + refusal->message, refusal->reason};
    run_.invalidate_health();
    run_.log_event(node->name, "", EventKind::NodeRefused, one_line(node->refused->message));
  }
  return true;
}

void AgentSessions::on_hello(NodeState& node, const protocol::Hello& hello) {
  const bool newly_connected = node.phase != Phase::Online;
  // Clear the AgentSilent condition without delay.
  if (newly_connected) run_.invalidate_health();
  update_node(node, hello, run_.now().tick);
  node.provisioning.agent_outdated =
      !agent_version_.empty() && hello.agent_version != agent_version_;
  if (newly_connected) {
    run_.log_event(
        node.name, "", EventKind::AgentConnected,
        hello.facts.os_id + " " + hello.facts.os_version + ", " + hello.facts.virtualization);
  }
  if (auto error = check_agent_state(run_.state(), hello.persistent_state)) {
    return run_.refuse(node, std::move(*error));
  }
  // The ledger was restored from a backup. Its next changes must not look like ones already copied.
  const protocol::PersistentState& seen = hello.persistent_state;
  if (seen.term == run_.state().get(fact::kTerm) &&
      seen.revision > run_.state().get(fact::kRevision))
    run_.raise_revision(std::min(seen.revision, kMaxPlausibleRevision));
}

bool AgentSessions::on_report(NodeState& node, const protocol::Report& report) {
  const ReconcilerStatus* before = node.reconciler(report.reconciler.value);
  const bool changed = before == nullptr ? report.state != ReconcilerState::Pending
                                         : before->report.state != report.state;
  const bool from_this_run =
      node.spec.first_generation != 0 && report.generation >= node.spec.first_generation;
  // During teardown, any report can complete a step.
  const bool significant = before == nullptr || node.spec.teardown_generation > 0 ||
                           affects_decisions(node, *before, report, run_.now().tick);
  const auto previous_stage =
      significant ? std::nullopt : std::optional(verified_stage(node, true));
  if (run_.may_write() && has_new_transfer_failure(before, report)) request_donor_log(node);
  if (report.state == ReconcilerState::Ready &&
      report.reconciler.value == protocol::reconciler::kGalera)
    node.donor_log.lines.clear();
  update_node(node, report, run_.now().tick);
  if (from_this_run) drop_reports_of_erasure(run_.state(), node);
  if (changed && from_this_run) {
    run_.log_event(node.name, report.reconciler.value, event_for_state(report.state),
                   one_line(report.message, report.explanation), report.elapsed);
  }
  return significant || verified_stage(node, true) != previous_stage;
}

void AgentSessions::request_donor_log(const NodeState& joiner) {
  NodeState* donor = find_recent_donor(run_.fleet(), joiner.name, run_.now().tick);
  if (donor == nullptr) return;
  donor->donor_log.requested_for = joiner.name;
  run_.emit(Send{donor->name, donor_log_request(donor->name)});
}

/// The log is only shown as evidence; no decision uses it. Unrequested logs are ignored.
void AgentSessions::on_donor_log(NodeState& donor, const protocol::LogLines& log) {
  NodeState* joiner = run_.fleet().find(std::exchange(donor.donor_log.requested_for, {}));
  if (joiner == nullptr) return;
  joiner->donor_log.lines = donor_evidence(donor.name, log.lines);
  for (const std::string& line : joiner->donor_log.lines)
    run_.log_event(joiner->name, "galera", EventKind::DonorLog, line);
}

bool AgentSessions::detect_silent_agents() {
  if (silence_checked_at_ && run_.now().tick - *silence_checked_at_ < kSilenceCheckInterval)
    return false;
  silence_checked_at_ = run_.now().tick;
  bool phase_changed = false;
  for (NodeState& node : run_.fleet().nodes) {
    const Phase before = node.phase;
    if (node.phase == Phase::Online && node.last_seen &&
        run_.now().tick - *node.last_seen > kAgentSilenceTimeout) {
      if (run_.may_write()) {
        const auto last_seen = run_.now().utc - (run_.now().tick - *node.last_seen);
        run_.save(
            Put{{{fact::kLastSeen.of(node.name), last_seen},
                 {fact::kLastStage.of(node.name), displayed_stage(run_.policy_input(), node)}}});
      }
      run_.transition(node, PhaseEvent::Silence);
    }
    const bool tries_ssh = run_.request().brings_up() && run_.listening();
    if (tries_ssh && node.phase == Phase::Enrolled &&
        run_.now().tick - node.phase_since > kAgentConnectTimeout) {
      run_.transition(node, PhaseEvent::Silence);
    }
    phase_changed = phase_changed || node.phase != before;
  }
  const bool monitoring =
      run_.request().maintains() || run_.request().options<ObserveRequest>().watch;
  if (monitoring && run_.uses_relay() && run_.listening()) reconnect_relays();
  return phase_changed;
}

/// A relayed agent cannot reconnect by itself, so a long run keeps reopening its relay.
void AgentSessions::reconnect_relays() {
  for (NodeState& node : run_.fleet().nodes) {
    // A read-only run records a relay that has ended as a failed call, and makes no other calls.
    if (node.phase == Phase::Online && !run_.may_write())
      mark_call_succeeded(node.provisioning.calls);
    const bool silent = node.phase != Phase::Online && node.phase != Phase::Refused;
    const bool enrolled =
        has_agent(run_.state(), node.name) && !run_.state().has(fact::kEnrollmentDue.of(node.name));
    if (!silent || !enrolled || !node.machine) continue;
    // The provider is slow to notice that a machine is back.
    const bool has_standby = run_.config().watch.standby && !node.machine->ssh_address.empty();
    if (!node.machine->running && !has_standby) continue;
    if (run_.now().tick < node.provisioning.calls.retry_at) continue;
    node.provisioning.calls.retry_at =
        run_.now().tick + (has_standby ? kRelayRetryWithStandby : kMaxRetryDelay);
    run_.emit(OpenRelay{*node.machine});
  }
}

}  // namespace skep::coordinator
