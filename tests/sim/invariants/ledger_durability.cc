// The ledger keeps every acknowledged write across crashes and power failures.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class LedgerDurability : public Checker {
 public:
  std::string_view name() const override { return "ledger-durability"; }

  std::string check(const WorldState& world) override {
    check_count_ = world.coordinator.storage().oracle_checks();
    return world.coordinator.storage().violation();
  }
};

}  // namespace

std::unique_ptr<Checker> check_ledger_durability() {
  return std::make_unique<LedgerDurability>();
}

}  // namespace skep::sim
