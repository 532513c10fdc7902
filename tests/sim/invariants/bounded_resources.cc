// Action lists, messages, reports and the ledger stay within their size limits. The ledger has
// facts only about real nodes.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

// Upper bounds for the number of facts. The cluster's include one duration for each step.
constexpr std::size_t kMaxClusterFacts = 64;
constexpr std::size_t kMaxFactsPerNode = 20;

class BoundedResources : public Checker {
 public:
  std::string_view name() const override { return "bounded-resources"; }

  std::string check(const WorldState& world) override {
    check_count_ = world.recorder.sizes_checked;
    if (!world.recorder.oversized.empty()) {
      const Recorder::LimitViolation& entry = world.recorder.oversized.front();
      return (entry.node.empty() ? "the coordinator" : entry.node.value) + ": " + entry.message;
    }
    // Counting once after each command is enough.
    if (world.coordinator.is_running()) return "";
    for (const NodeId& node : world.coordinator.ledger().facts().nodes()) {
      if (!world.config.has_ever_listed(node))
        return "the ledger holds facts about " + node.value + ", which was never a node";
    }
    const std::size_t facts = world.coordinator.ledger().facts().size();
    if (facts > kMaxClusterFacts + kMaxFactsPerNode * world.machines.size()) {
      return "the ledger holds " + std::to_string(facts) + " facts";
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_bounded_resources() {
  return std::make_unique<BoundedResources>();
}

}  // namespace skep::sim
