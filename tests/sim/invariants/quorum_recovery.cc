// A raft whose majority was left out goes on from one server, and nobody leaves the swarm to enter
// it anew before the ledger knows that it did.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class Regain : public Checker {
 public:
  std::string_view name() const override { return "quorum-recovery"; }
  bool is_rarely_exercised() const override { return true; }

  std::string look(const Truth& truth) override {
    if (!truth.coordinator.ledger_is_right()) return "";
    const auto& ledger = truth.coordinator.ledger();
    const auto request = ledger.facts().find(coordinator::fact::kQuorumRecovery);
    if (!request) return "";
    const std::string number = std::to_string(request->epoch);
    const std::string& keeper = request->survivor.value;
    const Epoch known = ledger.get(coordinator::fact::kSwarmForcedEpoch);
    for (const auto& [node, site] : truth.sites) {
      const std::string marker = site->file("/var/lib/skep/swarm.quorum-recovery").value_or("");
      if (!marker.starts_with(number + " ")) continue;
      ++looked_at_;
      const bool anew = marker == number + " rejoined\n";
      if (!anew && node.value != keeper) {
        return node.value + " goes on alone, and " + keeper + " is the one that may";
      }
      if (anew && known != request->epoch) {
        return node.value +
               " enters the swarm anew, and the ledger knows of none that went on alone";
      }
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_regain() {
  return std::make_unique<Regain>();
}

}  // namespace skep::sim
