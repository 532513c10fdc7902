// No room before its gate: what stands on a host was let in by the ledger, in this round.

#include <algorithm>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using coordinator::Ledger;

int number(const std::optional<std::string>& fact, int otherwise) {
  return fact ? std::stoi(*fact) : otherwise;
}

bool may_run(const Ledger& ledger, const NodeId& node, const std::string& round) {
  for (const char* what : {"/join", "/member"}) {
    if (ledger.fact("node/" + node.value + what) == round) return true;
  }
  for (const auto& intent : ledger.intents("seed")) {
    if (intent.node == node) return true;
  }
  // It closes the gate behind members that stood, and stops them.
  return !ledger.intents("recover").empty();
}

class Gates : public Checker {
 public:
  std::string_view name() const override { return "no room before its gate"; }

  std::string look(const Truth& truth) override {
    if (!truth.coordinator.ledger_is_right()) return "";
    const Ledger& ledger = truth.coordinator.ledger();
    const int round = number(ledger.fact("round"), 1);
    if (round < round_ || (round > round_ && down_)) since_ = round;
    round_ = round;
    down_ = !ledger.fact("down").value_or("").empty();
    const bool quorate = number(ledger.fact("gate/quorate"), 0) >= since_;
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
      if (member && !may_run(ledger, node, std::to_string(round))) {
        return node.value + " has a member that was neither told to seed nor to join";
      }
    }
    return "";
  }

 private:
  bool begun_a_swarm(const Ledger& ledger) const {
    return std::ranges::any_of(ledger.intents("swarm-init"), [&](const auto& intent) {
      return std::stoi(intent.detail.substr(std::string("round ").size())) >= since_;
    });
  }

  int round_ = 1;
  /// The first round whose Consul and swarm may still stand: a `down` takes them off, a round that
  /// begins because every manager has left the swarm does not.
  int since_ = 1;
  bool down_ = false;
};

}  // namespace

std::unique_ptr<Checker> check_gates() {
  return std::make_unique<Gates>();
}

}  // namespace skep::sim
