// What is reported as proved was so a moment ago, and a census that others wait for is not old.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;

// A pass looks, then proves: seconds at most pass between a look and the word of it.
constexpr Duration kMaxReportAge = 10s;

class AccurateReports : public Checker {
 public:
  std::string_view name() const override { return "accurate-reports"; }

  std::string check(const WorldState& world) override {
    if (const auto& outdated = world.recorder.stale_positions; !outdated.empty()) {
      return outdated.front().value +
             " has no member for minutes, and its census says that it runs";
    }
    const auto& all = world.recorder.ready_reports;
    for (; checked_ < all.size(); ++checked_) {
      const Recorder::ReadyReport& report = all[checked_];
      ++check_count_;
      if (report.reconciler == protocol::reconciler::kGalera &&
          world.galera.last_synced(report.node) + kMaxReportAge < report.at) {
        return report.node.value + " reported its member as proved, and it was not Synced";
      }
      const SimMachine& machine = *world.machines.at(report.node);
      if (report.reconciler == protocol::reconciler::kEngine && machine.last_ran_engine() + kMaxReportAge < report.at) {
        return report.node.value + " reported its engine as proved, and it did not run";
      }
      if (report.reconciler == protocol::reconciler::kSwarm && machine.last_in_swarm() + kMaxReportAge < report.at) {
        return report.node.value + " reported the swarm as proved, and it was in none";
      }
      if (report.reconciler == protocol::reconciler::kConsul &&
          world.consul.last_ran(report.node) + kMaxReportAge < report.at) {
        return report.node.value + " reported Consul as proved, and it did not run";
      }
    }
    return "";
  }

 private:
  std::size_t checked_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_accurate_reports() {
  return std::make_unique<AccurateReports>();
}

}  // namespace skep::sim
