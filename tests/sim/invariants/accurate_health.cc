// After the faults have healed every verdict agrees with the world within ten simulated seconds: a
// member that serves has none that it does not, and one that does not serve is not called well.  So
// it is with engine, clock, Consul and swarm, once their agents have looked again.

#include <algorithm>
#include <array>
#include <span>
#include <string_view>
#include <utility>

#include "agent/effects/limits.h"
#include "agent/health/limits.h"
#include "agent/reconcile/reconcile_loop.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/model/servers.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using coordinator::Aim;
using coordinator::Beside;
using coordinator::NodeView;
using coordinator::Remark;
using coordinator::Severity;
using coordinator::View;

constexpr Duration kAgrees{10'000};
constexpr Duration kLookEvery{2'000};
/// A node that was heard so lately is not cut off.
constexpr Duration kHeard{3'000};
/// A look may be the fifth in a row of calls that an engine leaves unanswered.
constexpr Duration kWaits = 5 * agent::kQuickDeadline;

/// Something below the members: what a verdict calls it while it is not well, and how old the word
/// of it may be.
struct Layer {
  std::string_view what;
  std::array<Reason, 3> reasons;
  Duration late;
};
constexpr Layer kEngine{
    "its engine", {Reason::DockerUnresponsive}, agent::kEngineLook + kWaits + kAgrees};
constexpr Layer kClock{"its clock", {Reason::ClockSkew}, agent::kSlowLook + kWaits + kAgrees};
constexpr Layer kConsul{
    "Consul",
    {Reason::ConsulQuorumLost, Reason::ConsulVotersMissing, Reason::ConsulNoLeader},
    agent::kConsulLook + kWaits + kAgrees};
constexpr Layer kSwarm{
    "the swarm",
    {Reason::SwarmQuorumLost, Reason::SwarmManagersMissing, Reason::SwarmNoLeader},
    agent::kEngineLook + kWaits + kAgrees};

/// Whether something is so, and since when, as far as it was looked at.
struct Since {
  bool is = false;
  Tick at{};

  void note(bool now_is, Tick now) {
    if (at != Tick{} && is == now_is) return;
    is = now_is;
    at = now;
  }
};

/// It says that the member is away, or does not answer as a member should.
bool says_away(const NodeView& node) {
  return std::ranges::any_of(node.verdict.remarks, [](const Remark& remark) {
    return remark.severity >= Severity::Warning &&
           (remark.reason == Reason::MemberDown || remark.reason == Reason::MemberUnresponsive ||
            remark.reason == Reason::MemberNotPrimary || remark.reason == Reason::AgentSilent);
  });
}

/// Its agent looks at engine, Consul and swarm, and is heard.
bool tells(const NodeView& node) {
  return node.seen && *node.seen <= kHeard && node.beside == Beside::None && node.health &&
         node.health->stage >= protocol::Stage::Prepared;
}

class Verdicts : public Checker {
 public:
  std::string_view name() const override { return "accurate-health"; }

  std::string look(const Truth& truth) override {
    if (truth.now < truth.heals) return "";
    for (const auto& [node, site] : truth.sites) {
      // One that lets its agent in no more is no different to anybody who asks through it.
      const bool answers = site->on() && !site->host().agent_is_locked_out;
      synced_[node].note(answers && truth.galera.synced(node), truth.now);
    }
    if (truth.now < truth.heals + kAgrees || truth.now - looked_ < kLookEvery) return "";
    looked_ = truth.now;
    const CoordinatorLife& coordinator = truth.coordinator;
    if (!coordinator.runs() || truth.now - coordinator.began() < kAgrees) return "";
    const auto& ledger = coordinator.ledger();
    const auto round = ledger.facts().find(coordinator::fact::kIncarnation).value_or(1);
    if (ledger.has(coordinator::fact::kDown) ||
        ledger.get(coordinator::fact::kBootstrapGate) != round)
      return "";
    const View view = coordinator.view();
    for (const NodeView& node : view.nodes) {
      if (ledger.get(coordinator::fact::kMember.of(node.name)) != round) continue;
      if (!node.seen || *node.seen > kHeard) continue;
      if (std::string words = compare(node, truth.now); !words.empty()) return words;
    }
    return coordinator.aim() == Aim::Down ? "" : compare_layers(truth, view);
  }

 private:
  /// Of a node, or of all Consul servers and managers; as this command knows it.
  struct Layers {
    Since told;
    Since engine;
    Since clock;
    Since consul;
    Since swarm;
  };

  std::string compare(const NodeView& node, Tick now) {
    const Since& synced = synced_.at(node.name);
    if (now - synced.at < kAgrees) return "";
    ++looked_at_;
    if (synced.is && says_away(node)) {
      return node.name.value + " is Synced for " + minutes(now - synced.at) + ", and is called \"" +
             node.verdict.words + "\"";
    }
    if (!synced.is && node.verdict.severity == Severity::Ok) {
      return node.name.value + " is not Synced for " + minutes(now - synced.at) +
             ", and is called well";
    }
    return "";
  }

  std::string compare_layers(const Truth& truth, const View& view) {
    const Tick began = truth.coordinator.began();
    const Tick before = std::exchange(compared_, truth.now);
    // Another command knows no past, and what was not looked at for long may have changed twice.
    if (std::exchange(command_, began) != began || truth.now - before > kAgrees) {
      nodes_.clear();
      servers_ = {};
    }
    for (const NodeView& node : view.nodes) {
      const auto site = truth.sites.find(node.name);
      if (site == truth.sites.end()) return "";  // misspelled, for now
      Layers& one = nodes_[node.name];
      one.told.note(tells(node), truth.now);
      one.engine.note(site->second->engine_answers(), truth.now);
      one.clock.note(site->second->clock_offset() == Duration{0}, truth.now);
      std::string words = held(kEngine, one.engine, one.told, node.verdict, truth.now);
      if (words.empty()) words = held(kClock, one.clock, one.told, node.verdict, truth.now);
      if (!words.empty()) return node.name.value + ": " + words;
    }
    note_servers(truth, view);
    std::string words = held(kConsul, servers_.consul, servers_.told, view.verdict, truth.now);
    if (!words.empty()) return words;
    return held(kSwarm, servers_.swarm, servers_.told, view.verdict, truth.now);
  }

  void note_servers(const Truth& truth, const View& view) {
    bool told = true;
    bool votes = true;
    bool manages = true;
    for (const NodeView& node :
         std::span(view.nodes).first(coordinator::servers(view.nodes.size()))) {
      told = told && nodes_.at(node.name).told.is && truth.swarm.has_leader(node.name.value);
      votes = votes && truth.consul.takes_part(node.name);
      manages = manages && truth.sites.at(node.name)->manages();
    }
    servers_.told.note(told, truth.now);
    servers_.consul.note(votes && !truth.consul.leader().empty(), truth.now);
    servers_.swarm.note(manages, truth.now);
  }

  /// The world is so, and the verdict otherwise, both for longer than a word of it may be old.
  std::string held(const Layer& layer, const Since& well, const Since& told,
                   const coordinator::Verdict& verdict, Tick now) {
    const Duration lasts = now - std::max(well.at, told.at);
    if (!told.is || lasts < layer.late) return "";
    ++looked_at_;
    const auto said = std::ranges::find_if(verdict.remarks, [&](const Remark& remark) {
      return std::ranges::find(layer.reasons, remark.reason) != layer.reasons.end();
    });
    const std::string what(layer.what);
    if (said == verdict.remarks.end()) {
      return well.is ? "" : what + " is not well for " + minutes(lasts) + ", and nothing says so";
    }
    const bool wrong = well.is && said->severity >= Severity::Warning && said->lasts >= layer.late;
    return wrong
               ? what + " is well for " + minutes(lasts) + ", and is called \"" + said->words + "\""
               : "";
  }

  std::map<NodeId, Since> synced_;
  std::map<NodeId, Layers> nodes_;
  Layers servers_;
  Tick command_{};   // when it began
  Tick compared_{};  // layers, the last time
  Tick looked_{};
};

}  // namespace

std::unique_ptr<Checker> check_verdicts() {
  return std::make_unique<Verdicts>();
}

}  // namespace skep::sim
