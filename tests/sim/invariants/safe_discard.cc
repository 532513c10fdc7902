// A restore that deletes the old data leaves it on another machine until a member has served the
// restored data.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class SafeDiscard : public Checker {
 public:
  std::string_view name() const override { return "safe-discard"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const std::string& uuid = world.coordinator.ledger().get(coordinator::fact::kStateUuid);
    for (const auto& [node, machine] : world.machines) {
      if (world.galera.is_synced(node) && world.galera.data(node).innodb_position().uuid == uuid)
        served_ = uuid;
    }
    for (const auto& [node, machine] : world.machines) {
      const auto& spec = machine->spec();
      if (!spec || !spec->task || spec->task->copy.empty() || spec->galera.state_uuid != uuid)
        continue;
      ++check_count_;
      if (served_ != uuid)
        return node.value + " deletes its old data before the new data has served";
    }
    return "";
  }

 private:
  std::string served_;
};

}  // namespace

std::unique_ptr<Checker> check_safe_discard() {
  return std::make_unique<SafeDiscard>();
}

}  // namespace skep::sim
