// Every effect has a deadline, and every command finishes.

#include <algorithm>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;

// A command gives up after minutes without progress. Once the faults have ended, even a complete
// bring-up takes far less than this.
constexpr Duration kMaxCommandDuration = 60min;

class BoundedWaits : public Checker {
 public:
  std::string_view name() const override { return "bounded-waits"; }

  std::string check(const WorldState& world) override {
    check_count_ = world.recorder.deadlines_checked;
    if (!world.recorder.unbounded_effects.empty()) {
      const Recorder::LimitViolation& entry = world.recorder.unbounded_effects.front();
      return entry.node.value + " started an effect without a valid deadline: " + entry.message;
    }
    const bool overdue = world.coordinator.is_running() && !world.galera.is_work_slow() &&
                         world.now - std::max(world.coordinator.started_at(), world.faults_end) >
                             kMaxCommandDuration;
    return overdue ? "a command did not finish" : "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_bounded_waits() {
  return std::make_unique<BoundedWaits>();
}

}  // namespace skep::sim
