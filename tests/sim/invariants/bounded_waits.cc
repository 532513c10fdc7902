// Every wait has a limit: each effect a deadline, each command an end.

#include <algorithm>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;

// A command ends by itself once nothing has moved for minutes.  While something does it may last,
// and so it may under faults; a whole bring-up without is through in less than this.
constexpr Duration kMaxCommandDuration = 60min;

class BoundedWaits : public Checker {
 public:
  std::string_view name() const override { return "bounded-waits"; }

  std::string check(const WorldState& world) override {
    check_count_ = world.recorder.deadlines_checked;
    if (!world.recorder.unbounded_effects.empty()) {
      const Recorder::LimitViolation& entry = world.recorder.unbounded_effects.front();
      return entry.node.value + " begins what may never end: " + entry.message;
    }
    const bool overdue =
        world.coordinator.is_running() &&
        world.now - std::max(world.coordinator.started_at(), world.faults_end) > kMaxCommandDuration;
    return overdue ? "a command goes on for ever" : "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_bounded_waits() {
  return std::make_unique<BoundedWaits>();
}

}  // namespace skep::sim
