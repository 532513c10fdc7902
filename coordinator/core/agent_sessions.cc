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
#include "coordinator/policy/view_of.h"

namespace skep::coordinator {
namespace {

/// An agent whose key is known dials within 1 s of our binding; four times that before ssh is
/// tried.
constexpr Duration kDialPatience{4'000};
/// An agent that refuses one goal so often means it: ten seconds of a full disk are over by then.
constexpr std::uint32_t kRefusalsMost = 5;
/// Silent nodes are looked for so often at most: in a large fleet somebody speaks all the time.
constexpr Duration kSilenceEvery{50};

using protocol::RoomState;

EventKind event_of(RoomState state) {
  switch (state) {
    case RoomState::Pending:
      return EventKind::ReconcilerPending;
    case RoomState::Working:
      return EventKind::ReconcilerStarted;
    case RoomState::Waiting:
      return EventKind::ReconcilerWaiting;
    case RoomState::Proved:
      return EventKind::ReconcilerReady;
    case RoomState::Failed:
      return EventKind::ReconcilerFailed;
    case RoomState::Refused:
      return EventKind::ReconcilerRefused;
  }
  return EventKind::ReconcilerPending;
}

/// A member has turned: gates and people wait for that.  Its rows, loads and transfers go on all
/// the time.
bool turns(const protocol::GaleraSample& before, const protocol::GaleraSample& now) {
  const auto said = [](const protocol::GaleraSample& sample) {
    return std::tie(sample.container_running, sample.answered, sample.may_serve, sample.ready,
                    sample.size, sample.state, sample.cluster_status, sample.state_uuid,
                    sample.view, sample.fault);
  };
  return said(before) != said(now);
}

/// One more sample of a member that goes on as it did.
bool says_the_same(const NodeState& node, const protocol::Health& health) {
  return node.health && node.samples >= 2 && node.health->boot_id == health.boot_id &&
         !turns(node.health->galera, health.galera) && node.health->goal == health.goal &&
         node.health->stage == health.stage &&
         std::min(node.health->good_samples, kGoodSamples) ==
             std::min(health.good_samples, kGoodSamples);
}

/// What a room is at, and that it waits on for the same, opens no gate and closes none.  What it
/// found does, and that this was looked for lately enough; so does that it comes to nothing.  How
/// far the node has come by it is the caller's to see.
bool is_news(const NodeState& node, const RoomSeen& before, const protocol::Report& report,
             Tick now) {
  if (report.state == RoomState::Working) return false;
  const auto fails = [](RoomState state) {
    return state == RoomState::Failed || state == RoomState::Refused;
  };
  const Tick looked = now - report.age;
  const bool looked_enough = (before.looked >= node.goal_at) == (looked >= node.goal_at) &&
                             (before.looked >= node.first_sent) == (looked >= node.first_sent);
  const bool turned = before.report.state != report.state;
  return (turned && (fails(report.state) || fails(before.report.state))) ||
         (!looked_enough && (report.found != protocol::Findings{} || waits_for_permit(report))) ||
         waits_for_permit(before.report) != waits_for_permit(report) ||
         before.report.found != report.found || before.report.secrets != report.secrets;
}

/// The nodes know more than this ledger.
constexpr const char* kOldCopy =
    "the ledger is an old copy. Use the newest; where that is lost, move "
    ".skep/ledger.db* elsewhere, then `skep adopt`";

/// What an agent keeps contradicts the ledger; empty: it does not.
std::optional<Error> contradiction(const Record& record, const protocol::Kept& kept) {
  if (kept.cluster.empty()) return std::nullopt;
  if (kept.cluster != record.get(fact::kClusterId)) {
    return refusal(Reason::WrongCluster,
                   "its agent belongs to another ledger, cluster " + kept.cluster.value +
                       ": not touched. Run skep in the folder that holds that one");
  }
  const Term term = record.get(fact::kTerm);
  if (kept.term > term) {
    return refusal(Reason::LedgerOutdated, "its agent obeys term " + std::to_string(kept.term) +
                                               ", and this ledger is of term " +
                                               std::to_string(term) + ": " + kOldCopy);
  }
  if (kept.term == term && !kept.instance.empty() &&
      kept.instance != record.get(fact::kInstanceId)) {
    return refusal(
        Reason::TermConflict,
        "its agent obeys another copy of this ledger in the same term. Go on with that one; "
        "where it is lost, move .skep/ledger.db* elsewhere, then `skep adopt`");
  }
  if (kept.epoch > record.get(fact::kEpoch)) {
    return refusal(Reason::LedgerOutdated, "its agent promised epoch " +
                                               std::to_string(kept.epoch) +
                                               ", which this ledger does not know: " + kOldCopy);
  }
  // An intent is in the ledger before anybody is told to seed.  A copy may have gone on to later
  // epochs before it hears of this one.
  if (kept.term == term && kept.begun > 0 && seed_intent(record, kept.begun) == nullptr) {
    return refusal(Reason::LedgerOutdated,
                   "its agent was told to seed in epoch " + std::to_string(kept.begun) +
                       ", and this ledger knows of no seed there: " + kOldCopy);
  }
  return std::nullopt;
}

/// What one of them says would be believed of the other, and a seed could go to both.
Error two_machines(const NodeId& node) {
  const std::string& who = node.value;
  // Consul and the member run on without their agent, and Consul comes back at a boot.
  return {Code::Refused,
          "two machines speak as " + who +
              ", with one key: one was made from the other's disk or backup. " +
              "Neither is told anything. Switch off the one that is not to be " + who +
              ", or there `systemctl disable --now skep-agent docker.socket " +
              "docker`; then `skep up`",
          Reason::DuplicateNode};
}

}  // namespace

bool AgentSessions::on_message(const Heard& event) {
  NodeState* node = run_.fleet().find(event.node);
  // A key that is not of this YAML's nodes is nobody to us.
  if (node == nullptr) return false;
  if (const auto* hello = std::get_if<protocol::Hello>(&event.message)) {
    on_hello(*node, *hello);
  } else if (const auto* report = std::get_if<protocol::Report>(&event.message)) {
    return on_report(*node, *report);
  } else if (const auto* health = std::get_if<protocol::Health>(&event.message)) {
    const bool known = node->phase == Phase::Speaking && says_the_same(*node, *health);
    const bool turned = !node->health || turns(node->health->galera, health->galera);
    hear(*node, *health, run_.now().tick);
    if (node->doubled && node->phase != Phase::Refused)
      run_.refuse(*node, two_machines(node->name));
    if (node->health == *health) watch_.take(*node, run_.record(), run_.now());
    if (turned) run_.invalidate_health();
    // Samples without a Hello: its words were lost for less than the connection's patience,
    // whatever was thought of it meanwhile.
    if (node->hello) run_.transition(*node, Happening::Hello);
    return !known;
  } else if (const auto* log = std::get_if<protocol::LogLines>(&event.message)) {
    on_donor_log(*node, *log);
  } else if (const auto* refusal = std::get_if<protocol::Refusal>(&event.message)) {
    // Told already.
    if (node->refused) return false;
    run_.log_event(node->name, "", EventKind::AgentRefused, refusal->words);
    // Only of a goal: a log that is being read already is nothing to stop for.  The goal goes out
    // again; a disk that was full for a moment is no reason to stop either.
    if (!node->sent || node->heard_goal >= node->assign.goal) return true;
    if (++node->refusals < kRefusalsMost) return true;
    // It speaks on, and may take the goal later.
    node->refused = Error{Code::Refused, "its agent refuses: " + refusal->words, refusal->reason};
    run_.invalidate_health();
    run_.log_event(node->name, "", EventKind::NodeRefused, one_line(node->refused->message));
  }
  return true;
}

void AgentSessions::on_hello(NodeState& node, const protocol::Hello& hello) {
  const bool first = node.phase != Phase::Speaking;
  // What was said of its silence is over.
  if (first) run_.invalidate_health();
  hear(node, hello, run_.now().tick);
  node.other_build = !agent_version_.empty() && hello.agent_version != agent_version_;
  if (first) {
    run_.log_event(
        node.name, "", EventKind::AgentConnected,
        hello.facts.os_id + " " + hello.facts.os_version + ", " + hello.facts.virtualization);
  }
  if (auto error = contradiction(run_.record(), hello.kept)) {
    return run_.refuse(node, std::move(*error));
  }
  if (run_.may_write()) sign_certificate_if_due(node);
}

void AgentSessions::sign_due_certificates() {
  if (!run_.may_write()) return;
  for (NodeState& node : run_.fleet().nodes) {
    if (node.phase == Phase::Speaking && node.hello) sign_certificate_if_due(node);
  }
}

/// Its first one, or another before the old one ends, or where the node has moved; that is tried
/// once, until it has one that lasts.
void AgentSessions::sign_certificate_if_due(NodeState& node) {
  const std::string& request = node.hello->certificate_request;
  if (request.empty() || node.signing) return;
  const bool known = run_.record().get(fact::kCertificateRequest.of(node.name)) == request &&
                     run_.record().has(fact::kCertificate.of(node.name));
  const auto until = run_.record().find(fact::kCertificateExpiry.of(node.name));
  const bool ends = until && *until - run_.now().utc < kCertificateWarns;
  const std::string& address = run_.record().get(fact::kPrivateAddress.of(node.name));
  const std::string& before = run_.record().get(fact::kCertificateAddress.of(node.name));
  const bool moved = !before.empty() && before != address;
  // The engine is restarted for it: not on the way down, nor while nobody serves.
  const auto quiet = [&] {
    return run_.request().aim != Aim::Down && !takes_down(run_.situation()) &&
           recovery(run_.record()) == nullptr && opened(run_.record(), fact::kBootstrapGate);
  };
  const bool renews = known && (ends || moved) && quiet() && !node.renewed_certificate;
  if (known && !renews) return;
  node.signing = true;
  node.renewed_certificate = renews;
  run_.emit(Sign{node.name, address, request});
}

void AgentSessions::on_signed(const Signed& event) {
  NodeState* node = run_.fleet().find(event.node);
  if (node == nullptr) return;
  node->signing = false;
  if (!event.certificate) {
    const bool has_one =
        run_.record().get(fact::kCertificateRequest.of(node->name)) == event.request &&
        run_.record().has(fact::kCertificate.of(node->name));
    Error error = Error(event.certificate.error()).within("certificate");
    error.reason = Reason::CertificateSigningFailed;
    if (has_one)
      return run_.log_event(node->name, "", EventKind::CertificateRenewalFailed,
                            one_line(error.message));
    return run_.refuse(*node, error);
  }
  const auto until = event.until > Utc{} ? std::optional(event.until) : kUnset;
  if (event.until - run_.now().utc > kCertificateWarns) node->renewed_certificate = false;
  run_.save(Put{{{fact::kCertificate.of(node->name), *event.certificate},
                 {fact::kCertificateExpiry.of(node->name), until},
                 {fact::kCertificateAddress.of(node->name),
                  run_.record().get(fact::kPrivateAddress.of(node->name))},
                 {fact::kCertificateRequest.of(node->name), event.request}}});
  run_.log_event(node->name, "", EventKind::CertificateSigned,
                 "for the node's name and private address");
}

bool AgentSessions::on_report(NodeState& node, const protocol::Report& report) {
  const RoomSeen* before = node.room(report.room.value);
  const bool changed =
      before == nullptr ? report.state != RoomState::Pending : before->report.state != report.state;
  const bool of_this_run = node.first_goal != 0 && report.goal >= node.first_goal;
  // On the way down every room is a step.
  const bool news =
      before == nullptr || node.down_goal > 0 || is_news(node, *before, report, run_.now().tick);
  const auto stood = news ? std::nullopt : std::optional(stage_of(node, true));
  if (run_.may_write() && tells_of_failed_transfer(before, report)) request_donor_log(node);
  if (report.state == RoomState::Proved && report.room.value == protocol::reconciler::kGalera)
    node.donor_said.clear();
  hear(node, report, run_.now().tick);
  if (changed && of_this_run) {
    run_.log_event(node.name, report.room.value, event_of(report.state),
                   one_line(report.words, report.explanation), report.took);
  }
  return news || stage_of(node, true) != stood;
}

void AgentSessions::request_donor_log(const NodeState& joiner) {
  NodeState* donor = last_donor(run_.fleet(), joiner.name, run_.now().tick);
  if (donor == nullptr) return;
  donor->log_for = joiner.name;
  run_.emit(Send{donor->name, donor_log(donor->name)});
}

/// Nothing is decided by it; what nobody asked for is left alone.
void AgentSessions::on_donor_log(NodeState& donor, const protocol::LogLines& log) {
  NodeState* joiner = run_.fleet().find(std::exchange(donor.log_for, {}));
  if (joiner == nullptr) return;
  joiner->donor_said = what_it_says(donor.name, log.lines);
  for (const std::string& line : joiner->donor_said)
    run_.log_event(joiner->name, "galera", EventKind::DonorLog, line);
}

bool AgentSessions::detect_silent_agents() {
  if (silence_at_ && run_.now().tick - *silence_at_ < kSilenceEvery) return false;
  silence_at_ = run_.now().tick;
  bool turned = false;
  for (NodeState& node : run_.fleet().nodes) {
    const Phase before = node.phase;
    if (node.phase == Phase::Speaking && node.heard && run_.now().tick - *node.heard > kLostAfter) {
      if (run_.may_write()) {
        const auto seen = run_.now().utc - (run_.now().tick - *node.heard);
        run_.save(Put{{{fact::kLastSeen.of(node.name), seen},
                       {fact::kLastStage.of(node.name), shown_stage(run_.situation(), node)}}});
      }
      run_.transition(node, Happening::Silence);
    }
    const bool tries_ssh = run_.request().climbs() && run_.listening();
    if (tries_ssh && node.phase == Phase::Enrolled &&
        run_.now().tick - node.since > kDialPatience) {
      run_.transition(node, Happening::Silence);
    }
    turned = turned || node.phase != before;
  }
  if (run_.request().aim == Aim::Watch && run_.uses_relay() && run_.listening()) reconnect_relays();
  return turned;
}

/// Whom an agent cannot dial by itself it waits for, however long that takes.
void AgentSessions::reconnect_relays() {
  for (NodeState& node : run_.fleet().nodes) {
    const bool silent = node.phase != Phase::Speaking && node.phase != Phase::Refused;
    const bool member = run_.record().has(fact::kAgentKey.of(node.name));
    if (!silent || !member || !node.machine || !node.machine->running) continue;
    if (run_.now().tick < node.calls.again) continue;
    node.calls.again = run_.now().tick + kRetryMost;
    run_.emit(Bridge{*node.machine});
  }
}

}  // namespace skep::coordinator
