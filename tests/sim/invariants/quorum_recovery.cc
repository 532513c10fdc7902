// A raft whose majority was left out goes on from one server, and nobody leaves the swarm to enter
// it anew before the ledger knows that it did.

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
        return node.value + " goes on alone, and " + survivor + " is the one that may";
      }
      if (rejoined && known != request->epoch) {
        return node.value +
               " enters the swarm anew, and the ledger knows of none that went on alone";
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
