// An agent never accepts a lower term, or the same term from another coordinator instance.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class TermFencing : public Checker {
 public:
  std::string_view name() const override { return "term-fencing"; }

  std::string check(const WorldState& world) override {
    if (!world.coordinator.has_current_ledger()) return "";
    const auto& ledger = world.coordinator.ledger();
    const auto instance = ledger.get(coordinator::fact::kInstanceId);
    const auto term = ledger.get(coordinator::fact::kTerm);
    for (const auto& [node, agent] : world.agents) {
      const protocol::PersistentState* state = agent->persistent_state();
      if (state == nullptr || state->cluster.empty()) continue;
      check_count_ += agent->foreign_spec_count() > 0 ? 1U : 0U;
      if (state->instance != instance || state->term != term) {
        return node.value + " accepted instance " + state->instance.value + " of term " +
               std::to_string(state->term);
      }
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_term_fencing() {
  return std::make_unique<TermFencing>();
}

}  // namespace skep::sim
