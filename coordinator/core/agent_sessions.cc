#include "coordinator/core/agent_sessions.h"

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <utility>

#include "common/explanation.h"
#include "common/limits.h"
#include "common/time.h"
#include "coordinator/config/limits.h"
#include "coordinator/model/donor.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/report.h"
#include "coordinator/policy/gate_bootstrap.h"
#include "coordinator/policy/plan_recover.h"
#include "coordinator/policy/view_builder.h"

namespace skep::coordinator {
namespace {

/// An agent whose key is known dials within 1 s of our binding; four times that before ssh is
/// tried.
constexpr Duration kAgentConnectTimeout{4'000};
/// An agent that refuses one goal so often means it: ten seconds of a full disk are over by then.
constexpr std::uint32_t kMaxSpecRefusals = 5;
/// Silent nodes are looked for so often at most: in a large fleet somebody speaks all the time.
constexpr Duration kSilenceCheckInterval{50};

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

/// A member has turned: gates and people wait for that.  Its rows, loads and transfers go on all
/// the time.
bool member_state_changed(const protocol::GaleraSample& before, const protocol::GaleraSample& now) {
  const auto significant = [](const protocol::GaleraSample& sample) {
    return std::tie(sample.container_running, sample.answered, sample.may_serve, sample.ready,
                    sample.size, sample.state, sample.cluster_status, sample.state_uuid,
                    sample.view, sample.fault);
  };
  return significant(before) != significant(now);
}

/// One more sample of a member that goes on as it did.
bool is_unchanged_sample(const NodeState& node, const protocol::Health& health) {
  return node.health && node.samples >= 2 && node.health->boot_id == health.boot_id &&
         !member_state_changed(node.health->galera, health.galera) && node.health->generation == health.generation &&
         node.health->stage == health.stage &&
         std::min(node.health->good_samples, kMinGoodSamples) ==
             std::min(health.good_samples, kMinGoodSamples);
}

/// What a room is at, and that it waits on for the same, opens no gate and closes none.  What it
/// found does, and that this was looked for lately enough; so does that it comes to nothing.  How
/// far the node has come by it is the caller's to see.
bool affects_decisions(const NodeState& node, const ReconcilerStatus& before, const protocol::Report& report,
             Tick now) {
  if (report.state == ReconcilerState::Working) return false;
  const auto is_failure = [](ReconcilerState state) {
    return state == ReconcilerState::Failed || state == ReconcilerState::Refused;
  };
  const Tick observed_at = now - report.age;
  const bool same_freshness = (before.observed_at >= node.generation_sent_at) == (observed_at >= node.generation_sent_at) &&
                             (before.observed_at >= node.first_sent_at) == (observed_at >= node.first_sent_at);
  const bool state_changed = before.report.state != report.state;
  return (state_changed && (is_failure(report.state) || is_failure(before.report.state))) ||
         (!same_freshness && (report.findings != protocol::Findings{} || waits_for_permit(report))) ||
         waits_for_permit(before.report) != waits_for_permit(report) ||
         before.report.findings != report.findings || before.report.join_tokens != report.join_tokens;
}

/// The nodes know more than this ledger.
constexpr const char* kOutdatedLedgerAdvice =
    "the ledger is an old copy. Use the newest; where that is lost, move "
    ".skep/ledger.db* elsewhere, then `skep adopt`";

/// What an agent keeps contradicts the ledger; empty: it does not.
std::optional<Error> check_agent_state(const ClusterState& state, const protocol::PersistentState& agent) {
  if (agent.cluster.empty()) return std::nullopt;
  if (agent.cluster != state.get(fact::kClusterId)) {
    return refusal(Reason::WrongCluster,
                   "its agent belongs to another ledger, cluster " + agent.cluster.value +
                       ": not touched. Run skep in the folder that holds that one");
  }
  const Term term = state.get(fact::kTerm);
  if (agent.term > term) {
    return refusal(Reason::LedgerOutdated, "its agent obeys term " + std::to_string(agent.term) +
                                               ", and this ledger is of term " +
                                               std::to_string(term) + ": " + kOutdatedLedgerAdvice);
  }
  if (agent.term == term && !agent.instance.empty() &&
      agent.instance != state.get(fact::kInstanceId)) {
    return refusal(
        Reason::TermConflict,
        "its agent obeys another copy of this ledger in the same term. Go on with that one; "
        "where it is lost, move .skep/ledger.db* elsewhere, then `skep adopt`");
  }
  if (agent.epoch > state.get(fact::kEpoch)) {
    return refusal(Reason::LedgerOutdated, "its agent promised epoch " +
                                               std::to_string(agent.epoch) +
                                               ", which this ledger does not know: " + kOutdatedLedgerAdvice);
  }
  // An intent is in the ledger before anybody is told to seed.  A copy may have gone on to later
  // epochs before it hears of this one.
  if (agent.term == term && agent.bootstrap_epoch > 0 && bootstrap_intent(state, agent.bootstrap_epoch) == nullptr) {
    return refusal(Reason::LedgerOutdated,
                   "its agent was told to seed in epoch " + std::to_string(agent.bootstrap_epoch) +
                       ", and this ledger knows of no seed there: " + kOutdatedLedgerAdvice);
  }
  return std::nullopt;
}

/// What one of them says would be believed of the other, and a seed could go to both.
Error duplicate_node_error(const NodeId& node) {
  const std::string& name = node.value;
  // Consul and the member run on without their agent, and Consul comes back at a boot.
  return {Code::Refused,
          "two machines speak as " + name +
              ", with one key: one was made from the other's disk or backup. " +
              "Neither is told anything. Switch off the one that is not to be " + name +
              ", or there `systemctl disable --now skep-agent docker.socket " +
              "docker`; then `skep up`",
          Reason::DuplicateNode};
}

}  // namespace

bool AgentSessions::on_message(const MessageReceived& event) {
  NodeState* node = run_.fleet().find(event.node);
  // A key that is not of this YAML's nodes is nobody to us.
  if (node == nullptr) return false;
  if (const auto* hello = std::get_if<protocol::Hello>(&event.message)) {
    on_hello(*node, *hello);
  } else if (const auto* report = std::get_if<protocol::Report>(&event.message)) {
    return on_report(*node, *report);
  } else if (const auto* health = std::get_if<protocol::Health>(&event.message)) {
    const bool unchanged = node->phase == Phase::Online && is_unchanged_sample(*node, *health);
    const bool state_changed = !node->health || member_state_changed(node->health->galera, health->galera);
    update_node(*node, *health, run_.now().tick);
    if (node->cloned && node->phase != Phase::Refused)
      run_.refuse(*node, duplicate_node_error(node->name));
    if (node->health == *health) monitor_.add_sample(*node, run_.state(), run_.now());
    if (state_changed) run_.invalidate_health();
    // Samples without a Hello: its words were lost for less than the connection's patience,
    // whatever was thought of it meanwhile.
    if (node->hello) run_.transition(*node, PhaseEvent::Hello);
    return !unchanged;
  } else if (const auto* log = std::get_if<protocol::LogLines>(&event.message)) {
    on_donor_log(*node, *log);
  } else if (const auto* refusal = std::get_if<protocol::Refusal>(&event.message)) {
    // Told already.
    if (node->refused) return false;
    run_.log_event(node->name, "", EventKind::AgentRefused, refusal->message);
    // Only of a goal: a log that is being read already is nothing to stop for.  The goal goes out
    // again; a disk that was full for a moment is no reason to stop either.
    if (!node->sent || node->acked_generation >= node->assign.generation) return true;
    if (++node->refusals < kMaxSpecRefusals) return true;
    // It speaks on, and may take the goal later.
    node->refused = Error{Code::Refused, "its agent refuses: " + refusal->message, refusal->reason};
    run_.invalidate_health();
    run_.log_event(node->name, "", EventKind::NodeRefused, one_line(node->refused->message));
  }
  return true;
}

void AgentSessions::on_hello(NodeState& node, const protocol::Hello& hello) {
  const bool newly_connected = node.phase != Phase::Online;
  // What was said of its silence is over.
  if (newly_connected) run_.invalidate_health();
  update_node(node, hello, run_.now().tick);
  node.agent_outdated = !agent_version_.empty() && hello.agent_version != agent_version_;
  if (newly_connected) {
    run_.log_event(
        node.name, "", EventKind::AgentConnected,
        hello.facts.os_id + " " + hello.facts.os_version + ", " + hello.facts.virtualization);
  }
  if (auto error = check_agent_state(run_.state(), hello.persistent_state)) {
    return run_.refuse(node, std::move(*error));
  }
  if (run_.may_write()) sign_certificate_if_due(node);
}

void AgentSessions::sign_due_certificates() {
  if (!run_.may_write()) return;
  for (NodeState& node : run_.fleet().nodes) {
    if (node.phase == Phase::Online && node.hello) sign_certificate_if_due(node);
  }
}

/// Its first one, or another before the old one ends, or where the node has moved; that is tried
/// once, until it has one that lasts.
void AgentSessions::sign_certificate_if_due(NodeState& node) {
  const std::string& request = node.hello->certificate_request;
  if (request.empty() || node.signing) return;
  const bool has_certificate = run_.state().get(fact::kCertificateRequest.of(node.name)) == request &&
                     run_.state().has(fact::kCertificate.of(node.name));
  const auto expires_at = run_.state().find(fact::kCertificateExpiry.of(node.name));
  const bool expiring = expires_at && *expires_at - run_.now().utc < kCertificateExpiryWarning;
  const std::string& address = run_.state().get(fact::kPrivateAddress.of(node.name));
  const std::string& certified_address = run_.state().get(fact::kCertificateAddress.of(node.name));
  const bool moved = !certified_address.empty() && certified_address != address;
  // The engine is restarted for it: not on the way down, nor while nobody serves.
  const auto may_restart_docker = [&] {
    return run_.request().kind != OperationKind::Down && !is_tearing_down(run_.policy_input()) &&
           open_recovery(run_.state()) == nullptr && is_gate_open(run_.state(), fact::kBootstrapGate);
  };
  const bool renews = has_certificate && (expiring || moved) && may_restart_docker() && !node.renewed_certificate;
  if (has_certificate && !renews) return;
  node.signing = true;
  node.renewed_certificate = renews;
  run_.emit(SignCertificate{node.name, address, request});
}

void AgentSessions::on_signed(const CertificateSigned& event) {
  NodeState* node = run_.fleet().find(event.node);
  if (node == nullptr) return;
  node->signing = false;
  if (!event.certificate) {
    const bool has_certificate =
        run_.state().get(fact::kCertificateRequest.of(node->name)) == event.request &&
        run_.state().has(fact::kCertificate.of(node->name));
    Error error = Error(event.certificate.error()).within("certificate");
    error.reason = Reason::CertificateSigningFailed;
    if (has_certificate)
      return run_.log_event(node->name, "", EventKind::CertificateRenewalFailed,
                            one_line(error.message));
    return run_.refuse(*node, error);
  }
  const auto expires_at = event.expires_at > Utc{} ? std::optional(event.expires_at) : kUnset;
  if (event.expires_at - run_.now().utc > kCertificateExpiryWarning) node->renewed_certificate = false;
  run_.save(Put{{{fact::kCertificate.of(node->name), *event.certificate},
                 {fact::kCertificateExpiry.of(node->name), expires_at},
                 {fact::kCertificateAddress.of(node->name),
                  run_.state().get(fact::kPrivateAddress.of(node->name))},
                 {fact::kCertificateRequest.of(node->name), event.request}}});
  run_.log_event(node->name, "", EventKind::CertificateSigned,
                 "for the node's name and private address");
}

bool AgentSessions::on_report(NodeState& node, const protocol::Report& report) {
  const ReconcilerStatus* before = node.reconciler(report.reconciler.value);
  const bool changed =
      before == nullptr ? report.state != ReconcilerState::Pending : before->report.state != report.state;
  const bool from_this_run = node.first_generation != 0 && report.generation >= node.first_generation;
  // On the way down every room is a step.
  const bool significant =
      before == nullptr || node.teardown_generation > 0 || affects_decisions(node, *before, report, run_.now().tick);
  const auto previous_stage = significant ? std::nullopt : std::optional(verified_stage(node, true));
  if (run_.may_write() && has_new_transfer_failure(before, report)) request_donor_log(node);
  if (report.state == ReconcilerState::Ready && report.reconciler.value == protocol::reconciler::kGalera)
    node.donor_log.clear();
  update_node(node, report, run_.now().tick);
  if (changed && from_this_run) {
    run_.log_event(node.name, report.reconciler.value, event_for_state(report.state),
                   one_line(report.message, report.explanation), report.elapsed);
  }
  return significant || verified_stage(node, true) != previous_stage;
}

void AgentSessions::request_donor_log(const NodeState& joiner) {
  NodeState* donor = find_recent_donor(run_.fleet(), joiner.name, run_.now().tick);
  if (donor == nullptr) return;
  donor->log_requested_for = joiner.name;
  run_.emit(Send{donor->name, donor_log_request(donor->name)});
}

/// Nothing is decided by it; what nobody asked for is left alone.
void AgentSessions::on_donor_log(NodeState& donor, const protocol::LogLines& log) {
  NodeState* joiner = run_.fleet().find(std::exchange(donor.log_requested_for, {}));
  if (joiner == nullptr) return;
  joiner->donor_log = donor_evidence(donor.name, log.lines);
  for (const std::string& line : joiner->donor_log)
    run_.log_event(joiner->name, "galera", EventKind::DonorLog, line);
}

bool AgentSessions::detect_silent_agents() {
  if (silence_checked_at_ && run_.now().tick - *silence_checked_at_ < kSilenceCheckInterval) return false;
  silence_checked_at_ = run_.now().tick;
  bool phase_changed = false;
  for (NodeState& node : run_.fleet().nodes) {
    const Phase before = node.phase;
    if (node.phase == Phase::Online && node.last_seen && run_.now().tick - *node.last_seen > kAgentSilenceTimeout) {
      if (run_.may_write()) {
        const auto last_seen = run_.now().utc - (run_.now().tick - *node.last_seen);
        run_.save(Put{{{fact::kLastSeen.of(node.name), last_seen},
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
  if (run_.request().kind == OperationKind::Watch && run_.uses_relay() && run_.listening()) reconnect_relays();
  return phase_changed;
}

/// Whom an agent cannot dial by itself it waits for, however long that takes.
void AgentSessions::reconnect_relays() {
  for (NodeState& node : run_.fleet().nodes) {
    const bool silent = node.phase != Phase::Online && node.phase != Phase::Refused;
    const bool enrolled = run_.state().has(fact::kAgentKey.of(node.name));
    if (!silent || !enrolled || !node.machine || !node.machine->running) continue;
    if (run_.now().tick < node.calls.retry_at) continue;
    node.calls.retry_at = run_.now().tick + kMaxRetryDelay;
    run_.emit(OpenRelay{*node.machine});
  }
}

}  // namespace skep::coordinator
