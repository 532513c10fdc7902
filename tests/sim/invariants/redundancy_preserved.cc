// Replacing a node does not lower the number of serving members: a serving member is stopped only
// while another machine of the same node is serving.

#include <algorithm>

#include "common/machine_name.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class RedundancyPreserved : public Checker {
 public:
  std::string_view name() const override { return "redundancy-preserved"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const auto& stops = world.recorder.planned_stops;
    const coordinator::Operation* operation = world.coordinator.current_operation();
    const bool replacing = operation != nullptr &&
                           std::holds_alternative<coordinator::ReplaceParams>(operation->params);
    for (; checked_ < stops.size(); ++checked_) {
      const NodeId& stopped = stops[checked_];
      if (!replacing || !world.machines.contains(stopped) || !world.galera.is_synced(stopped))
        continue;
      ++check_count_;
      const auto takes_over = [&](const NodeId& other) {
        return other != stopped && configured_name(other) == configured_name(stopped) &&
               !world.is_known_out(other);
      };
      if (std::ranges::none_of(world.datacenter.existing(), takes_over))
        return stopped.value + " was ordered to stop, but no machine was serving in its place";
    }
    return "";
  }

 private:
  std::size_t checked_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_redundancy_preserved() {
  return std::make_unique<RedundancyPreserved>();
}

}  // namespace skep::sim
