// In a quorum recovery, only the chosen survivor forces a new swarm. No other node rejoins until
// the ledger has recorded that.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class QuorumRecoveryOrder : public Checker {
 public:
  std::string_view name() const override { return "quorum-recovery"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    if (!world.coordinator.has_current_ledger()) return "";
    const auto& ledger = world.coordinator.ledger();
    const auto request = ledger.facts().find(coordinator::fact::kQuorumRecovery);
    if (!request) return "";
    const std::string number = std::to_string(request->epoch);
    const std::string& survivor = request->survivor.value;
    const Epoch known = ledger.get(coordinator::fact::kSwarmForcedEpoch);
    for (const auto& [node, machine] : world.machines) {
      const std::string marker = machine->file("/var/lib/skep/swarm.quorum-recovery").value_or("");
      if (!marker.starts_with(number + " ")) continue;
      ++check_count_;
      const bool rejoined = marker == number + " rejoined\n";
      if (!rejoined && node.value != survivor) {
        return node.value + " forced a new swarm, but " + survivor + " is the chosen survivor";
      }
      if (rejoined && known != request->epoch) {
        return node.value + " rejoined before the ledger recorded the forced swarm";
      }
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_quorum_recovery() {
  return std::make_unique<QuorumRecoveryOrder>();
}

}  // namespace skep::sim
