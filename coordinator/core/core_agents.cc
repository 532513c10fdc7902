// Core, towards agents: what they say, and what they are told to be.

#include <algorithm>
#include <tuple>
#include <utility>

#include "coordinator/core/core.h"
#include "coordinator/limits.h"
#include "coordinator/model/donor.h"
#include "coordinator/model/said.h"
#include "coordinator/policy/gate_bootstrap.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/plan_recover.h"
#include "coordinator/policy/spec_builder.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {
namespace {

using protocol::RoomState;

std::string_view event_of(RoomState state) {
  switch (state) {
    case RoomState::Pending:
      return "room_pending";
    case RoomState::Working:
      return "room_began";
    case RoomState::Waiting:
      return "room_waits";
    case RoomState::Proved:
      return "room_proved";
    case RoomState::Failed:
      return "room_failed";
    case RoomState::Refused:
      return "room_refused";
  }
  return "room_told";
}

/// The same goal once more: after a Hello, where it was not named yet, and where an agent that has
/// still to climb is quiet: it answers with all its rooms, whatever got lost before.
bool goes_out_again(const NodeState& node, Tick now) {
  if (!node.sent_at) return true;
  if (node.heard_goal < node.assign.goal) {
    return now - *node.sent_at > (node.refused ? kAskRefused : kResendAfter);
  }
  if (now - std::max(*node.sent_at, node.moved) <= kAskAgain) return false;
  return node.sent->down ? !layers_off(node) : stage_of(node, true) != protocol::Stage::Serving;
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
         (!looked_enough && !report.found.empty()) || before.report.found != report.found ||
         before.report.secrets != report.secrets;
}

/// The nodes know more than this ledger.
constexpr const char* kOldCopy =
    "the ledger is an old copy. Use the newest; where that is lost, move "
    ".skep/ledger.db* elsewhere, then `skep adopt`";

/// What an agent keeps contradicts the ledger; empty: it does not.
std::string contradiction(const Record& record, const protocol::Kept& kept) {
  if (kept.cluster.empty()) return {};
  if (kept.cluster.value != record.fact("cluster")) {
    return "its agent belongs to another ledger, cluster " + kept.cluster.value +
           ": not touched. Run skep in the folder that holds that one";
  }
  const Term term = record.number("term");
  if (kept.term > term) {
    return "its agent obeys term " + std::to_string(kept.term) + ", and this ledger is of term " +
           std::to_string(term) + ": " + kOldCopy;
  }
  if (kept.term == term && !kept.instance.empty() &&
      kept.instance.value != record.fact("instance")) {
    return "its agent obeys another copy of this ledger in the same term. Go on with that one; "
           "where it is lost, move .skep/ledger.db* elsewhere, then `skep adopt`";
  }
  if (kept.epoch > record.number("epoch")) {
    return "its agent promised epoch " + std::to_string(kept.epoch) +
           ", which this ledger does not know: " + kOldCopy;
  }
  // An intent is in the ledger before anybody is told to seed.  A copy may have gone on to later
  // epochs before it hears of this one.
  if (kept.term == term && kept.begun > 0 && seed_intent(record, kept.begun) == nullptr) {
    return "its agent was told to seed in epoch " + std::to_string(kept.begun) +
           ", and this ledger knows of no seed there: " + kOldCopy;
  }
  return {};
}

/// What one of them says would be believed of the other, and a seed could go to both.
Error two_machines(const NodeId& node) {
  const std::string& who = node.value;
  // Consul and the member run on without their agent, and Consul comes back at a boot.
  return {Code::Refused, "two machines speak as " + who +
                             ", with one key: one was made from the other's disk or backup. " +
                             "Neither is told anything. Switch off the one that is not to be " +
                             who + ", or there `systemctl disable --now skep-agent docker.socket " +
                             "docker`; then `skep up`"};
}

}  // namespace

bool Core::heard(const Heard& event) {
  NodeState* node = fleet_.find(event.node);
  // A key that is not of this YAML's nodes is nobody to us.
  if (node == nullptr) return false;
  if (const auto* hello = std::get_if<protocol::Hello>(&event.message)) {
    greeted(*node, *hello);
  } else if (const auto* report = std::get_if<protocol::Report>(&event.message)) {
    return reported(*node, *report);
  } else if (const auto* health = std::get_if<protocol::Health>(&event.message)) {
    const bool known = node->phase == Phase::Speaking && says_the_same(*node, *health);
    const bool turned = !node->health || turns(node->health->galera, health->galera);
    hear(*node, *health, now_.tick);
    if (node->doubled && node->phase != Phase::Refused) refuse(*node, two_machines(node->name));
    if (node->health == *health) watch_.take(*node, record_, now_);
    if (turned) watched_at_.reset();
    // Samples without a Hello: its words were lost for less than the connection's patience,
    // whatever was thought of it meanwhile.
    if (node->hello) mark(*node, Happening::Hello);
    return !known;
  } else if (const auto* log = std::get_if<protocol::LogLines>(&event.message)) {
    donor_answered(*node, *log);
  } else if (const auto* refusal = std::get_if<protocol::Refusal>(&event.message)) {
    // Told already.
    if (node->refused) return false;
    tell(node->name, "", "agent_refused", refusal->words);
    // Only of a goal: a log that is being read already is nothing to stop for.  The goal goes out
    // again; a disk that was full for a moment is no reason to stop either.
    if (!node->sent || node->heard_goal >= node->assign.goal) return true;
    if (++node->refusals < kRefusalsMost) return true;
    // It speaks on, and may take the goal later.
    node->refused = Error{Code::Refused, "its agent refuses: " + refusal->words};
    watched_at_.reset();
    tell(node->name, "", "node_refused", one_line(node->refused->message));
  }
  return true;
}

void Core::greeted(NodeState& node, const protocol::Hello& hello) {
  const bool first = node.phase != Phase::Speaking;
  // What was said of its silence is over.
  if (first) watched_at_.reset();
  hear(node, hello, now_.tick);
  node.other_build = !agent_version_.empty() && hello.agent_version != agent_version_;
  if (first) {
    tell(node.name, "", "agent_spoke",
         hello.facts.os_id + " " + hello.facts.os_version + ", " + hello.facts.virtualization);
  }
  if (std::string words = contradiction(record_, hello.kept); !words.empty()) {
    return refuse(node, {Code::Refused, std::move(words)});
  }
  if (acts()) certify(node);
}

/// Its first one, or another before the old one ends, or where the node has moved; that is tried
/// once, until it has one that lasts.
void Core::certify(NodeState& node) {
  const std::string& request = node.hello->certificate_request;
  if (request.empty() || node.signing) return;
  const bool known = record_.fact(of_node(node.name, "request")) == request &&
                     !record_.fact(of_node(node.name, "certificate")).empty();
  const std::int64_t until = record_.position(of_node(node.name, "certificate_until"));
  const bool ends = until >= 0 && Utc(Duration(until)) - now_.utc < kCertificateWarns;
  const std::string& address = record_.fact(of_node(node.name, "private_address"));
  const std::string& before = record_.fact(of_node(node.name, "certificate_address"));
  const bool moved = !before.empty() && before != address;
  // The engine is restarted for it: not on the way down, nor while nobody serves.
  const auto quiet = [&] {
    return request_.aim != Aim::Down && !takes_down(situation()) && recovery(record_) == nullptr &&
           opened(record_, "seeded");
  };
  const bool renews = known && (ends || moved) && quiet() && !node.renewed_certificate;
  if (known && !renews) return;
  node.signing = true;
  node.renewed_certificate = renews;
  act(Sign{node.name, address, request});
}

void Core::certified(const Signed& event) {
  NodeState* node = fleet_.find(event.node);
  if (node == nullptr) return;
  node->signing = false;
  if (!event.certificate) {
    const bool has_one = record_.fact(of_node(node->name, "request")) == event.request &&
                         !record_.fact(of_node(node->name, "certificate")).empty();
    const Error error = Error(event.certificate.error()).within("certificate");
    if (has_one) return tell(node->name, "", "certificate_not_renewed", one_line(error.message));
    return refuse(*node, error);
  }
  const auto until = event.until.time_since_epoch().count();
  if (event.until - now_.utc > kCertificateWarns) node->renewed_certificate = false;
  save(Put{{{of_node(node->name, "certificate"), *event.certificate},
            {of_node(node->name, "certificate_until"), until > 0 ? std::to_string(until) : ""},
            {of_node(node->name, "certificate_address"),
             record_.fact(of_node(node->name, "private_address"))},
            {of_node(node->name, "request"), event.request}}});
  tell(node->name, "", "certificate_signed", "for the node's name and private address");
}

bool Core::reported(NodeState& node, const protocol::Report& report) {
  const RoomSeen* before = node.room(report.room.value);
  const bool changed =
      before == nullptr ? report.state != RoomState::Pending : before->report.state != report.state;
  const bool of_this_run = node.first_goal != 0 && report.goal >= node.first_goal;
  // On the way down every room is a step.
  const bool news =
      before == nullptr || node.down_goal > 0 || is_news(node, *before, report, now_.tick);
  const auto stood = news ? std::nullopt : std::optional(stage_of(node, true));
  if (acts() && tells_of_failed_transfer(before, report)) ask_donor(node);
  if (report.state == RoomState::Proved && report.room.value == "galera") node.donor_said.clear();
  hear(node, report, now_.tick);
  if (changed && of_this_run) {
    tell(node.name, report.room.value, std::string(event_of(report.state)), one_line(report.words),
         report.took);
  }
  return news || stage_of(node, true) != stood;
}

void Core::ask_donor(const NodeState& joiner) {
  NodeState* donor = last_donor(fleet_, joiner.name, now_.tick);
  if (donor == nullptr) return;
  donor->log_for = joiner.name;
  act(Send{donor->name, donor_log(donor->name)});
}

/// Nothing is decided by it; what nobody asked for is left alone.
void Core::donor_answered(NodeState& donor, const protocol::LogLines& log) {
  NodeState* joiner = fleet_.find(std::exchange(donor.log_for, {}));
  if (joiner == nullptr) return;
  joiner->donor_said = what_it_says(donor.name, log.lines);
  for (const std::string& line : joiner->donor_said)
    tell(joiner->name, "galera", "donor_said", line);
}

/// Made anew after each save(), and where the ground is another: from nothing else that changes.
const protocol::NodeSpec& Core::common() {
  if (!common_) common_ = common_goal(situation(), means_);
  return *common_;
}

void Core::send_goals() {
  struct Due {
    NodeState* node;
    protocol::NodeSpec spec;
  };
  std::vector<Due> due;
  const bool down = takes_down(situation());
  const bool finished_down = request_.aim == Aim::Down && !down;
  // Before it is known whose member runs, nobody is told to stop.
  if (down && order_of_stop(situation(), began_.tick).step == StopStep::Listen) return;
  for (NodeState& node : fleet_.nodes) {
    if (node.phase != Phase::Speaking || !node.hello || node.signing || finished_down) continue;
    // A seed could go to both.
    if (may_be_two(node, now_.tick)) continue;
    if (node.refused && node.sent && node.heard_goal >= node.assign.goal) {
      node.refused.reset();
      tell(node.name, "", "node_speaking", "its agent takes its goal after all");
    }
    const bool named = std::ranges::find(request_.pause, node.name) != request_.pause.end();
    if (request_.aim == Aim::Pause && !named) continue;
    if (record_.fact(of_node(node.name, "certificate")).empty() &&
        !node.hello->certificate_request.empty()) {
      continue;
    }
    const auto wanted = [&] {
      return down ? coordinator::down_goal(situation(), common(), node, began_.tick)
                  : goal(situation(), common(), node);
    };
    const bool permit_differs = node.sent && node.assign.permit != permit_for(record_, node.name);
    if (!node.sent || permit_differs || !same_goal(*node.sent, wanted())) {
      due.push_back({&node, wanted()});
    } else if (goes_out_again(node, now_.tick)) {
      // Who has named this goal has looked for it, or does.
      node.assign.look_now = node.assign.look_now && node.heard_goal < node.assign.goal;
      node.sent_at = now_.tick;
      act(Send{node.name, node.assign});
    }
  }
  if (due.empty()) return;
  // One number for all that go out now: it is written before any of them is sent.
  GoalNumber number = record_.number("goal");
  for (const Due& one : due) number = std::max(number, one.node->hello->kept.goal);
  save(Put{{{"goal", std::to_string(++number)}}});
  for (Due& one : due) {
    one.node->assign.goal = number;
    send_goal(*one.node, std::move(one.spec));
  }
}

void Core::send_goal(NodeState& node, protocol::NodeSpec spec) {
  if (!node.sent) {
    node.first_goal = node.assign.goal;
    node.first_sent = now_.tick;
    node.climbed = now_.tick;
  }
  if (spec.down && node.down_goal == 0) node.down_goal = node.assign.goal;
  node.assign.look_now = !node.sent;
  node.assign.term = record_.number("term");
  node.assign.instance = InstanceId(record_.fact("instance"));
  node.assign.spec = spec;
  node.assign.permit = permit_for(record_, node.name);
  node.sent = std::move(spec);
  node.refusals = 0;
  node.sent_at = now_.tick;
  node.goal_at = now_.tick;
  node.moved = now_.tick;
  act(Send{node.name, node.assign});
}

}  // namespace skep::coordinator
