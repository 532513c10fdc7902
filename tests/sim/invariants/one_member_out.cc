// An operation does not stop a serving member while another member is known to be out of service.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class OneMemberOut : public Checker {
 public:
  std::string_view name() const override { return "one-member-out"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const auto& stops = world.recorder.planned_stops;
    for (; checked_ < stops.size(); ++checked_) {
      const NodeId& stopped = stops[checked_];
      if (!world.machines.contains(stopped) || !world.galera.is_synced(stopped)) continue;
      ++check_count_;
      for (const NodeId& other : world.coordinator.roster()) {
        const bool is_member = world.coordinator.ledger().has(coordinator::fact::kMember.of(other));
        if (is_member && world.is_known_out(other))
          return stopped.value + " was ordered to stop while " + other.value + " was not serving";
      }
    }
    return "";
  }

 private:
  std::size_t checked_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_one_member_out() {
  return std::make_unique<OneMemberOut>();
}

}  // namespace skep::sim
