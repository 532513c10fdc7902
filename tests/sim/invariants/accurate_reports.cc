// Whatever an agent reports as ready was working moments ago, and a position report that the
// coordinator is waiting for is not stale.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;

// The longest time between a pass's probes and its report.
constexpr Duration kMaxReportAge = 10s;

class AccurateReports : public Checker {
 public:
  std::string_view name() const override { return "accurate-reports"; }

  std::string check(const WorldState& world) override {
    if (const auto& outdated = world.recorder.stale_positions; !outdated.empty()) {
      return outdated.front().value +
             "'s position report says that the member is running, minutes after it exited";
    }
    for (const auto& [node, agent] : world.agents) {
      if (agent->last_assigned() && agent->last_assigned()->spec.paused) last_pause_ = world.now;
    }
    const auto& all = world.recorder.ready_reports;
    for (; checked_ < all.size(); ++checked_) {
      const Recorder::ReadyReport& report = all[checked_];
      ++check_count_;
      if (report.reconciler == protocol::reconciler::kGalera && !is_misled(world, report) &&
          world.galera.last_synced(report.node) + kMaxReportAge < report.at) {
        return report.node.value + " reported its member as ready, but it was not Synced";
      }
      const SimMachine& machine = *world.machines.at(report.node);
      if (report.reconciler == protocol::reconciler::kEngine &&
          machine.last_ran_engine() + kMaxReportAge < report.at) {
        return report.node.value + " reported Docker as ready, but it was not running";
      }
      const Tick in_swarm = world.coordinator.has_classic_swarm() ? machine.last_ran_engine()
                                                                  : machine.last_in_swarm();
      if (report.reconciler == protocol::reconciler::kSwarm &&
          in_swarm + kMaxReportAge < report.at) {
        return report.node.value + " reported the swarm as ready, but it was not in a swarm";
      }
      if (report.reconciler == protocol::reconciler::kConsul &&
          world.consul.last_ran(report.node) + kMaxReportAge < report.at) {
        return report.node.value + " reported Consul as ready, but it was not running";
      }
    }
    return "";
  }

 private:
  /// garbd cannot be asked, so its agent relies on Consul's list of serving members. A paused node
  /// does not remove itself from that list.
  bool is_misled(const WorldState& world, const Recorder::ReadyReport& report) const {
    const auto& assigned = world.agents.at(report.node)->last_assigned();
    return assigned && assigned->spec.is_arbitrator() && last_pause_ &&
           report.at <= *last_pause_ + kMaxReportAge;
  }

  std::size_t checked_ = 0;
  std::optional<Tick> last_pause_;
};

}  // namespace

std::unique_ptr<Checker> check_accurate_reports() {
  return std::make_unique<AccurateReports>();
}

}  // namespace skep::sim
