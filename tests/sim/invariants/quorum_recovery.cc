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
    for (const auto& [node, machine] : world.machines) {
      std::string violation;
      for (const coordinator::Ledger* ledger : world.coordinator.ledgers()) {
        if (!ledger->has(coordinator::fact::kQuorumRecovery)) continue;
        violation = check_against(*ledger, node, *machine);
        if (violation.empty()) break;  // With two copies, each node may have followed either.
      }
      if (!violation.empty()) return violation;
    }
    return "";
  }

 private:
  std::string check_against(const coordinator::Ledger& ledger, const NodeId& node,
                            const SimMachine& machine) {
    const auto& request = ledger.get(coordinator::fact::kQuorumRecovery);
    const std::string number = std::to_string(request.epoch);
    const std::string marker = machine.file("/var/lib/skep/swarm.quorum-recovery").value_or("");
    if (!marker.starts_with(number + " ")) return "";
    ++check_count_;
    const bool rejoined = marker == number + " rejoined\n";
    if (!rejoined && node != request.survivor) {
      return node.value + " forced a new swarm, but " + request.survivor.value +
             " is the chosen survivor";
    }
    if (rejoined && ledger.get(coordinator::fact::kSwarmForcedEpoch) != request.epoch)
      return node.value + " rejoined before the ledger recorded the forced swarm";
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_quorum_recovery() {
  return std::make_unique<QuorumRecoveryOrder>();
}

}  // namespace skep::sim
