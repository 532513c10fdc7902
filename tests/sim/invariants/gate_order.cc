// No room before its gate: what stands on a host was let in by the ledger, in this round.

#include <algorithm>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using coordinator::Incarnation;
using coordinator::Ledger;

bool may_run(const Ledger& ledger, const NodeId& node, Incarnation round) {
  for (const auto key : {coordinator::fact::kJoinAllowed, coordinator::fact::kMember}) {
    if (ledger.get(key.of(node)) == round) return true;
  }
  for (const auto& intent : ledger.intents(coordinator::IntentKind::Bootstrap)) {
    if (intent.node == node) return true;
  }
  // It closes the gate behind members that stood, and stops them.
  return !ledger.intents(coordinator::IntentKind::Recovery).empty();
}

class Gates : public Checker {
 public:
  std::string_view name() const override { return "gate-order"; }

  std::string look(const Truth& truth) override {
    if (!truth.coordinator.ledger_is_right()) return "";
    const Ledger& ledger = truth.coordinator.ledger();
    const Incarnation round = ledger.facts().find(coordinator::fact::kIncarnation).value_or(1);
    if (round < round_ || (round > round_ && down_)) since_ = round;
    round_ = round;
    down_ = ledger.has(coordinator::fact::kDown);
    const bool quorate = ledger.get(coordinator::fact::kQuorateGate) >= since_;
    const bool swarmed = begun_a_swarm(ledger);
    for (const auto& [node, site] : truth.sites) {
      const bool consul = site->has_container("consul");
      const bool swarm = site->in_swarm();
      const bool member = site->has_container("db-" + node.value);
      if (!consul && !swarm && !member) continue;
      ++looked_at_;
      if (consul && !quorate) {
        return node.value + " has a Consul before all servers were prepared";
      }
      if (swarm && !swarmed) {
        return node.value + " is in a swarm that nobody was told to make";
      }
      if (member && !may_run(ledger, node, round)) {
        return node.value + " has a member that was neither told to seed nor to join";
      }
    }
    return "";
  }

 private:
  bool begun_a_swarm(const Ledger& ledger) const {
    return std::ranges::any_of(
        ledger.intents(coordinator::IntentKind::SwarmInit), [&](const auto& intent) {
          return std::get<coordinator::SwarmInitIntent>(intent.params).incarnation >= since_;
        });
  }

  Incarnation round_ = 1;
  /// The first round whose Consul and swarm may still stand: a `down` takes them off, a round that
  /// begins because every manager has left the swarm does not.
  Incarnation since_ = 1;
  bool down_ = false;
};

}  // namespace

std::unique_ptr<Checker> check_gates() {
  return std::make_unique<Gates>();
}

}  // namespace skep::sim
