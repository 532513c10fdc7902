// No event scheduler starts while that of another member can commit.
//
// A member that was cut off while its agent was down can come back with its scheduler on. That is a
// documented limit, so the rule is about the start.

#include <utility>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class OneScheduler : public Checker {
 public:
  std::string_view name() const override { return "one-scheduler"; }

  std::string check(const WorldState& world) override {
    std::set<NodeId> running;
    for (const auto& [node, machine] : world.machines) {
      if (world.galera.is_listening(node) && world.galera.variables(node).runs_events)
        running.insert(node);
    }
    const std::set<NodeId> before = std::exchange(running_, running);
    for (const NodeId& started : running) {
      if (before.contains(started)) continue;
      ++check_count_;
      for (const NodeId& other : running) {
        if (other != started && world.galera.can_commit(other) && world.galera.can_commit(started))
          return started.value + " has started its scheduler while that of " + other.value +
                 " is on";
      }
    }
    return "";
  }

 private:
  std::set<NodeId> running_;
};

}  // namespace

std::unique_ptr<Checker> check_one_scheduler() {
  return std::make_unique<OneScheduler>();
}

}  // namespace skep::sim
