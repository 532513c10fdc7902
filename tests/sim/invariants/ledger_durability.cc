// The ledger holds what it acknowledged, through every crash.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class LedgerChecker : public Checker {
 public:
  std::string_view name() const override { return "ledger-durability"; }

  std::string look(const Truth& truth) override {
    looked_at_ = truth.coordinator.home().held_to_the_rules();
    return truth.coordinator.home().broken();
  }
};

}  // namespace

std::unique_ptr<Checker> check_ledger() {
  return std::make_unique<LedgerChecker>();
}

}  // namespace skep::sim
