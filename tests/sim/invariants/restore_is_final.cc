// Data that a restore has replaced never comes back. The ledger does not pin its UUID, no later
// epoch bootstraps from it, and no member of the restored cluster serves it.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class RestoreIsFinal : public Checker {
 public:
  std::string_view name() const override { return "restore-is-final"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const coordinator::Facts& facts = world.coordinator.ledger().facts();
    const Epoch epoch = facts.get(coordinator::fact::kRestoreEpoch);
    if (epoch == 0) return "";
    ++check_count_;
    if (world.galera.is_replaced(facts.get(coordinator::fact::kStateUuid)))
      return "the ledger pins the UUID of the replaced data";
    for (const Bootstrap& bootstrap : world.galera.bootstraps()) {
      if (bootstrap.epoch >= epoch && world.galera.is_replaced(bootstrap.uuid))
        return bootstrap.node.value + " bootstrapped from the replaced data";
    }
    for (const auto& [node, machine] : world.machines) {
      const auto& spec = machine->spec();
      if (!spec || spec->restore.epoch < epoch || !world.galera.is_synced(node)) continue;
      const bool is_member = spec->galera.run && facts.has(coordinator::fact::kMember.of(node));
      if (is_member && world.galera.is_replaced(world.galera.data(node).innodb_position().uuid))
        return node.value + " is a member, and serves the replaced data";
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_restore_is_final() {
  return std::make_unique<RestoreIsFinal>();
}

}  // namespace skep::sim
