#include "tests/sim/sites/simulation.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "agent/site/rules.h"
#include "tests/sim/rng.h"

namespace skep::sim::sites {
namespace {

using namespace std::chrono_literals;
using agent::GateState;
using agent::SiteMark;
using agent::site::Decision;
using agent::site::Knowledge;
using agent::site::Phase;
using agent::site::Record;
using agent::site::Report;
using protocol::SiteAction;
using protocol::SiteRole;

constexpr Duration kStep = 250ms;
constexpr Duration kTimeWithFaults = 4min;
constexpr Duration kTimeToRecover = 90s;
/// As long as the keeper relies on an answer.
constexpr Duration kEvidenceLifetime = 6s;

/// The state of a site's data after some transaction. The binlog is a list of these.
struct Data {
  Record record;
  std::uint64_t writes = 0;  // Of applications.
};

/// What an agent has in memory.
struct Agent {
  std::optional<SiteMark> next_mark;  // Decided, but not yet carried out.
  std::optional<Decision> next_record;
  std::optional<Record> answer;
  SiteMark answered_mark;
  Duration answered_at{0};
  std::uint64_t confirmed_epoch = 0;
  Duration confirmed_at{0};
  std::optional<Duration> switching_since;
};

struct Node {
  bool member_runs = true;
  SiteMark mark{GateState::Unmarked};
  std::optional<Agent> agent = Agent{};
  protocol::SiteSpec spec;
  bool is_connected = true;  // To the coordinator.

  bool is_open() const {
    return member_runs && (mark.gate == GateState::Open || mark.gate == GateState::Unmarked);
  }
};

struct Site {
  std::vector<Node> nodes;
  std::size_t writer = 0;
  std::vector<Data> binlog;
  std::size_t applied = 0;    // The entries of the other site's binlog that this one has.
  bool has_finished = false;  // Its follower has stopped for a promotion.
  std::optional<Report> partner_report;
  bool reaches_other = true;

  bool coordinator_runs = true;
  protocol::SiteSpec ledger;

  const Data& data() const { return binlog.back(); }
  bool runs() const { return std::ranges::any_of(nodes, &Node::member_runs); }
  bool is_open() const { return std::ranges::any_of(nodes, &Node::is_open); }
};

class World {
 public:
  explicit World(std::uint64_t seed) : rng_(seed) {
    const Record first{.version = 1, .leadership = {1, 0}, .highest_number = 1, .history = "0"};
    for (protocol::SiteNumber number = 0; number < 2; ++number) {
      Site& site = sites_[number];
      site.binlog = {{first}};
      site.applied = 1;
      site.ledger = {.number = number,
                     .paired = {{.number = 1 - number, .promotable = true}},
                     .known = first.leadership};
      site.nodes.resize(rng_.percent(30) ? 1 : 3, Node{.spec = site.ledger});
    }
    for (Node& node : sites_[1].nodes) node.mark = {GateState::Closed};
  }

  Outcome run() {
    for (; now_ < kTimeWithFaults; now_ += kStep) {
      for (Site& site : sites_) {
        if (rng_.percent(4)) inject_fault(site);
        if (rng_.percent(10)) heal(site);
        if (rng_.percent(2)) ask_operator(site);
      }
      step();
    }
    for (; now_ < kTimeWithFaults + kTimeToRecover; now_ += kStep) {
      for (Site& site : sites_) heal(site);
      step();
    }
    if (sites_[0].is_open() == sites_[1].is_open()) fail("sites-recover");
    return std::move(outcome_);
  }

 private:
  Site& other(const Site& site) { return sites_[1 - site.ledger.number]; }

  void note(const Site& site, const std::string& what) {
    ++outcome_.counts[what];
    outcome_.trace.push_back(
        fmt::format("{:7} ms  site {}: {}", now_.count(), site.ledger.number, what));
  }

  void fail(const char* invariant) {
    if (!outcome_.violation.empty()) return;
    outcome_.violation = invariant;
    outcome_.trace.push_back(fmt::format("{:7} ms  FAILED {}", now_.count(), invariant));
  }

  Node& any_node(Site& site) { return site.nodes[rng_.below(site.nodes.size())]; }

  void stop_member(Node& node) {
    node.member_runs = false;
    node.mark = {GateState::Closed};
    if (node.agent) node.agent = Agent{};
  }

  void inject_fault(Site& site) {
    switch (rng_.below(7)) {
      case 0:
        site.reaches_other = false;
        return note(site, "cannot reach the other site");
      case 1:
        site.reaches_other = other(site).reaches_other = false;
        return note(site, "partition");
      case 2:
        for (Node& node : site.nodes) stop_member(node);
        return note(site, "full outage");
      case 3:
        stop_member(any_node(site));
        return note(site, "a member crashes");
      case 4:
        any_node(site).agent.reset();
        return note(site, "an agent crashes");
      case 5:
        any_node(site).is_connected = false;
        return note(site, "an agent loses the coordinator");
      default:
        site.coordinator_runs = false;
        for (Node& node : site.nodes) node.is_connected = false;
        return note(site, "the coordinator crashes");
    }
  }

  void heal(Site& site) {
    Node& node = any_node(site);
    if (!node.agent) node.agent = Agent{};
    node.member_runs = true;
    if (rng_.percent(50)) site.coordinator_runs = true;
    node.is_connected = site.coordinator_runs;
    if (rng_.percent(20) && !std::exchange(site.reaches_other, true))
      note(site, "reaches the other");
  }

  /// The operator confirms only what is true, and does not promote while that is in progress.
  void ask_operator(Site& site) {
    if (!site.coordinator_runs || !site.runs()) return;
    const Record& record = site.data().record;
    auto& request = site.ledger.request;
    const auto ask = [&](SiteAction action) {
      request = {std::max(last_request_, record.request) + 1, action, record.leadership.epoch};
      last_request_ = request->id;
      note(site, "request to " + std::string(protocol::to_string(action)));
    };
    const bool is_primary = record.leadership.primary == site.ledger.number;
    if (request) {
      request.reset();
      note(site, "the request is withdrawn");
    } else if (is_primary && site.is_open()) {
      ask(SiteAction::Switch);
    } else if (is_primary && !may_be_forced_) {
      ask(SiteAction::Confirm);
    } else if (!is_primary && !may_be_confirmed(other(site)) && rng_.percent(25)) {
      may_be_forced_ = true;
      ask(SiteAction::Promote);
    }
  }

  static bool may_be_confirmed(const Site& site) {
    const auto confirms = [](const protocol::SiteSpec& spec) {
      return spec.request && spec.request->action == SiteAction::Confirm;
    };
    return confirms(site.ledger) || std::ranges::any_of(site.nodes, [&](const Node& node) {
             return confirms(node.spec) || (node.agent && node.agent->next_record);
           });
  }

  void step() {
    for (Site& site : sites_) {
      run_coordinator(site);
      if (!site.nodes[site.writer].member_runs) site.writer = rng_.below(site.nodes.size());
      for (Node& node : site.nodes) {
        if (node.agent && node.member_runs && rng_.percent(60)) run_agent(site, node);
      }
      if (site.is_open() && rng_.percent(50))
        site.binlog.push_back({site.data().record, site.data().writes + 1});
      check_writable_sites();
    }
  }

  void run_coordinator(Site& site) {
    if (!site.coordinator_runs) return;
    const Record& record = site.data().record;
    protocol::SiteSpec& ledger = site.ledger;
    if (site.runs() && record.leadership.epoch > ledger.known.epoch && rng_.percent(30))
      ledger.known = record.leadership;
    const bool is_done = ledger.request && record.request >= ledger.request->id &&
                         record.phase != Phase::Closing && record.phase != Phase::Closed;
    if (is_done) ledger.request.reset();
    for (Node& node : site.nodes) {
      if (node.is_connected && node.agent) node.spec = ledger;
    }
    // The overlap of a forced promotion has to end first.
    const bool can_seed = site.runs() && record.phase == Phase::Superseded &&
                          other(site).is_open() &&
                          other(site).data().record.leadership == record.leadership;
    if (can_seed && rng_.percent(3)) seed_again(site);
  }

  void seed_again(Site& site) {
    for (Node& node : site.nodes) stop_member(node);
    site.binlog.push_back(other(site).data());
    site.applied = other(site).binlog.size();
    other(site).applied = site.binlog.size();
    site.partner_report.reset();
    site.has_finished = false;
    note(site, "seeded again");
  }

  Knowledge knowledge(const Site& site, const Node& node) {
    const Agent& agent = *node.agent;
    Knowledge known{.record = site.data().record,
                    .mark = node.mark,
                    .history = std::to_string(site.ledger.number),
                    .members = site.nodes.size(),
                    .spec_is_current = node.is_connected,
                    .switching_for = now_ - agent.switching_since.value_or(now_)};
    if (&node == &site.nodes[site.writer]) known.partner_report = site.partner_report;
    for (const Node& peer : site.nodes) {
      if (&peer != &node && peer.member_runs) known.other_marks.push_back(peer.mark);
    }
    if (now_ - agent.answered_at <= kEvidenceLifetime) {
      known.partner_record = agent.answer;
      known.partner_is_promoting = agent.answered_mark.closed_for != 0;
    }
    if (now_ - agent.confirmed_at <= kEvidenceLifetime)
      known.confirmed_epoch = agent.confirmed_epoch;
    if (site.has_finished) known.final_position.emplace();
    return known;
  }

  /// An agent either decides, or carries out what it has decided in an earlier step.
  void run_agent(Site& site, Node& node) {
    Agent& agent = *node.agent;
    if (const auto mark = std::exchange(agent.next_mark, std::nullopt))
      return move_gate(site, node, *mark);
    if (const auto next = std::exchange(agent.next_record, std::nullopt))
      return store(site, agent, *next);

    const bool is_writer = &node == &site.nodes[site.writer];
    const Knowledge known = knowledge(site, node);
    const SiteRole role = role_of(node.spec, known);
    if (role == SiteRole::Unconfirmed && node.is_open() && !may_be_forced_)
      fail("primary-stays-open");
    if (role != SiteRole::Switching) agent.switching_since.reset();
    if (role == SiteRole::Switching && !agent.switching_since) agent.switching_since = now_;
    if (const auto wanted = wanted_mark(node.spec, known); wanted && *wanted != node.mark) {
      agent.next_mark = wanted;
    } else if (is_writer) {
      agent.next_record = next_record(node.spec, known);
    }
    if (!is_writer) return;
    if (role == SiteRole::Promoting) site.has_finished = true;
    if (site.reaches_other && other(site).runs()) talk(site, agent, role);
  }

  void talk(Site& site, Agent& agent, SiteRole role) {
    Site& partner = other(site);
    agent.answer = partner.data().record;
    agent.answered_mark = partner.nodes[partner.writer].mark;
    agent.answered_at = now_;
    const Record& record = site.data().record;
    if (role == SiteRole::Replica || agent.answer->leadership.epoch < record.leadership.epoch)
      partner.partner_report = report_of(record);
    if (role != SiteRole::Replica) return;

    // A former primary waits for its successor's position.
    if (record.phase == Phase::HandedOver && agent.answer->phase == Phase::HandedOver) return;
    if (record.phase == Phase::HandedOver && agent.answer->leadership != record.leadership) return;
    site.has_finished = false;
    for (auto count = rng_.below(6); count > 0 && site.applied < partner.binlog.size(); --count)
      site.binlog.push_back(partner.binlog[site.applied++]);
  }

  /// The server checks the record once more before it opens.
  void move_gate(const Site& site, Node& node, const SiteMark& mark) {
    const Record& record = site.data().record;
    const bool may_open =
        record.leadership.epoch == mark.confirmed_epoch && record.phase == Phase::Serving;
    if (mark.gate != GateState::Open || node.is_open() || may_open) node.mark = mark;
  }

  void store(Site& site, Agent& agent, Decision decision) {
    const Record before = site.data().record;
    Record& record = decision.record;
    if (record.version != before.version) return;
    ++record.version;
    const bool was_primary =
        before.leadership.primary == site.ledger.number && before.phase != Phase::HandedOver;
    if (!was_primary && record.phase == Phase::Serving) {
      if (!site.has_finished) return;
      on_promotion(site, before);
    }
    if (record.phase != before.phase)
      note(site, "phase " + std::string(protocol::to_string(record.phase)));
    site.binlog.push_back({record, site.data().writes});
    if (decision.confirms) {
      agent.confirmed_epoch = record.leadership.epoch;
      agent.confirmed_at = now_;
    }
  }

  void on_promotion(Site& site, const Record& before) {
    other(site).applied = site.binlog.size();
    const bool is_planned =
        before.phase == Phase::HandedOver && before.leadership.primary == site.ledger.number;
    note(site, is_planned ? "planned promotion" : "forced promotion");
    // The old primary may have been forced to take its role back meanwhile.
    const bool is_overtaken = other(site).data().record.leadership.epoch > before.leadership.epoch;
    if (!is_planned || is_overtaken) {
      overlap_of_ = is_planned ? &site : &other(site);
      forced_at_ = now_;
    } else if (!may_be_forced_ && site.data().writes != other(site).data().writes) {
      fail("switch-loses-nothing");
    }
  }

  /// Returns whether the site could still open without asking its partner again.
  bool remembers_confirmation(const Site& site) const {
    return std::ranges::any_of(site.nodes, [this](const Node& node) {
      if (node.is_open() || node.mark.confirmed_epoch != 0) return true;
      if (!node.agent) return false;
      const Agent& agent = *node.agent;
      const Duration latest = std::max(agent.answered_at, agent.confirmed_at);
      const bool has_old_answer = latest <= forced_at_ && now_ - latest <= kEvidenceLifetime;
      return agent.next_mark || agent.next_record || has_old_answer;
    });
  }

  void check_writable_sites() {
    if (overlap_of_ != nullptr && !remembers_confirmation(*overlap_of_)) overlap_of_ = nullptr;
    if (overlap_of_ == nullptr && sites_[0].is_open() && sites_[1].is_open())
      fail("one-writable-site");
  }

  Rng rng_;
  std::array<Site, 2> sites_;
  Duration now_{0};
  std::uint64_t last_request_ = 0;
  bool may_be_forced_ = false;  // The operator has asked for it at some time.
  const Site* overlap_of_ =
      nullptr;  // The old primary of a forced promotion, while it may be open.
  Duration forced_at_{0};
  Outcome outcome_;
};

}  // namespace

Outcome simulate(std::uint64_t seed) {
  return World(seed).run();
}

}  // namespace skep::sim::sites
