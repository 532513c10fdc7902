// When an operation stops a serving member, no proxy sends it new clients, and its own proxy takes
// none. A drain has a time limit, so this holds only once the faults have ended.

#include <algorithm>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

/// How long a fault that hinders a drain can outlast the period of faults.
constexpr Duration kDrainFaultAftermath{75'000};

class DrainedBeforeStop : public Checker {
 public:
  std::string_view name() const override { return "drained-before-stop"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const auto& stops = world.recorder.planned_stops;
    const bool calm =
        world.faults_end == Tick{} || world.now > world.faults_end + kDrainFaultAftermath;
    for (; checked_ < stops.size(); ++checked_) {
      const NodeId& stopped = stops[checked_];
      if (!calm || !world.is_writable(stopped)) continue;
      ++check_count_;
      for (const auto& [node, machine] : world.machines) {
        // After a change to `client.publish: false`, a proxy may still await its removal.
        if (machine->spec() && !machine->spec()->is_published()) continue;
        for (const auto* port : {&machine->proxy().writer, &machine->proxy().reader}) {
          const std::vector<NodeId> targets = proxy_targets(*port);
          if (node == stopped ? !targets.empty() : std::ranges::count(targets, stopped) > 0)
            return stopped.value + " was ordered to stop before the " +
                   (port == &machine->proxy().writer ? "writer" : "reader") + " port on " +
                   node.value + " was drained";
        }
      }
    }
    return "";
  }

 private:
  std::size_t checked_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_drained_before_stop() {
  return std::make_unique<DrainedBeforeStop>();
}

}  // namespace skep::sim
