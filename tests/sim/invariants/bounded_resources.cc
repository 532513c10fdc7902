// Bounded queues and memory: what is said at once, one message, one report, and the ledger.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

// Upper bounds for the number of facts. The cluster's include one duration for each step.
constexpr std::size_t kMaxClusterFacts = 64;
constexpr std::size_t kMaxFactsPerNode = 20;

class Bounds : public Checker {
 public:
  std::string_view name() const override { return "bounded-resources"; }

  std::string look(const Truth& truth) override {
    looked_at_ = truth.witness.sizes;
    if (!truth.witness.oversized.empty()) {
      const Witness::Boundless& one = truth.witness.oversized.front();
      return (one.node.empty() ? "the coordinator" : one.node.value) + ": " + one.words;
    }
    // Facts are written only by a command.
    if (truth.coordinator.runs()) return "";
    const std::size_t facts = truth.coordinator.ledger().facts().size();
    if (facts > kMaxClusterFacts + kMaxFactsPerNode * truth.sites.size()) {
      return "the ledger holds " + std::to_string(facts) + " facts";
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_bounds() {
  return std::make_unique<Bounds>();
}

}  // namespace skep::sim
