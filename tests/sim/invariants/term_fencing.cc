// An agent follows a ledger that the operator has, and never changes to another cluster, to a lower
// term, or to another coordinator instance of the same term.

#include <utility>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

struct Authority {
  ClusterId cluster;
  Term term = 0;
  InstanceId instance;
  bool operator==(const Authority&) const = default;
};

Authority authority_of(const coordinator::Ledger& ledger) {
  namespace fact = coordinator::fact;
  return {ledger.get(fact::kClusterId), ledger.get(fact::kTerm), ledger.get(fact::kInstanceId)};
}

std::string describe(const Authority& authority) {
  return "instance " + authority.instance.value + " of term " + std::to_string(authority.term) +
         " in cluster " + authority.cluster.value;
}

/// With a standby, each takeover creates a ledger, and a node may follow any of them for a while.
bool is_of_either_coordinator(const WorldState& world, const Authority& authority) {
  if (world.other_coordinator == nullptr) return false;
  const auto matches = [&](const auto& storage) {
    return authority_of(storage->acknowledged()) == authority;
  };
  return authority_of(world.other_coordinator->ledger()) == authority ||
         std::ranges::any_of(world.coordinator.former_ledgers(), matches) ||
         std::ranges::any_of(world.other_coordinator->former_ledgers(), matches);
}

class TermFencing : public Checker {
 public:
  std::string_view name() const override { return "term-fencing"; }

  std::string check(const WorldState& world) override {
    for (const auto& [node, agent] : world.agents) {
      const protocol::PersistentState* state = agent->persistent_state();
      // The term that it learns next is compared with the one that it has lost.
      if (state == nullptr || state->has_lost_term()) continue;
      const Authority now{state->cluster, state->term, state->instance};
      const Authority before = std::exchange(followed_[world.machines.at(node)->id()], now);
      if (now.cluster.empty()) continue;
      if (agent->foreign_spec_count() > 0 || (before.term != 0 && now != before)) ++check_count_;
      const bool is_known = world.in_some_ledger(
          [&](const coordinator::Ledger& ledger) { return authority_of(ledger) == now; });
      if (!is_known && !is_of_either_coordinator(world, now))
        return node.value + " accepted " + describe(now);
      const bool is_newer = now.cluster == before.cluster && now.term > before.term;
      if (!before.cluster.empty() && now != before && !is_newer)
        return node.value + " changed from " + describe(before) + " to " + describe(now);
    }
    return "";
  }

 private:
  std::map<std::string, Authority> followed_;  ///< By machine ID.
};

}  // namespace

std::unique_ptr<Checker> check_term_fencing() {
  return std::make_unique<TermFencing>();
}

}  // namespace skep::sim
