// A successful `up` leaves no operation unfinished. Every run must end with such an `up`, so every
// operation must end. Only an unfinished operation keeps a node in maintenance or gives it a task.

#include <algorithm>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class OperationsEnd : public Checker {
 public:
  std::string_view name() const override { return "operations-end"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const coordinator::Facts& facts = world.coordinator.ledger().facts();
    if (!facts.has(coordinator::fact::kLastOperation)) return "";
    ++check_count_;
    const auto& unfinished = facts.get(coordinator::fact::kOperations);
    const auto is_in_operation = [&](const NodeId& node) {
      return std::ranges::any_of(unfinished, [&](const coordinator::Operation& operation) {
        return std::ranges::count(operation.steps, node, &coordinator::Step::node) > 0;
      });
    };
    for (const NodeId& node : facts.nodes_with(coordinator::fact::kMaintenance)) {
      if (!is_in_operation(node)) return node.value + " was left in maintenance";
    }
    for (const NodeId& node : facts.nodes_with(coordinator::fact::kTask)) {
      if (!is_in_operation(node)) return node.value + " was left with a task";
    }
    const bool is_up = world.coordinator.has_succeeded() &&
                       world.coordinator.run_kind() == coordinator::RunKind::Up &&
                       world.coordinator.final_view()->target_stage == protocol::Stage::Serving;
    if (is_up && !unfinished.empty())
      return "`up` succeeded without finishing " + unfinished.back().title;
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_operations_end() {
  return std::make_unique<OperationsEnd>();
}

}  // namespace skep::sim
