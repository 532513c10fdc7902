// The service ejects only a member that has been slow, and unless skep.yaml allows more, only if
// three voters remain. A cluster of that size must still survive the loss of any zone that it could
// lose before. one_member_out.cc checks the other members.

#include "common/machine_name.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class SafeEjection : public Checker {
 public:
  std::string_view name() const override { return "safe-ejection"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    using coordinator::SlowMemberPolicy;
    const coordinator::Operation* operation = world.coordinator.current_operation();
    if (operation == nullptr || std::exchange(checked_, operation->id) == operation->id) return "";
    const auto* ejection = std::get_if<coordinator::EjectParams>(&operation->params);
    if (ejection == nullptr || !ejection->automatic) return "";
    ++check_count_;
    const std::string subject = ejection->node.value + " was ejected";
    if (!world.recorder.slowed.contains(ejection->node)) return subject + ", but was never slow";
    const SlowMemberPolicy policy = world.config.intended.slow_member;
    const bool leaves_three = world.coordinator.roster().size() > 3;
    if (policy == SlowMemberPolicy::Report || (policy == SlowMemberPolicy::Auto && !leaves_three))
      return subject + " without the operator's consent";
    if (leaves_three && exposes_zone(world.config.intended, ejection->node))
      return subject + ", so the cluster depends on one zone";
    return "";
  }

 private:
  static bool exposes_zone(const coordinator::Config& config, const NodeId& ejected) {
    for (const coordinator::NodeConfig& lost : config.nodes) {
      if (lost.zone.empty()) continue;
      std::size_t before = 0;
      std::size_t after = 0;
      for (const coordinator::NodeConfig& node : config.nodes) {
        if (node.zone == lost.zone) continue;
        ++before;
        if (node.name != configured_name(ejected)) ++after;
      }
      if (2 * before > config.nodes.size() && 2 * after <= config.nodes.size() - 1) return true;
    }
    return false;
  }

  coordinator::OperationId checked_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_safe_ejection() {
  return std::make_unique<SafeEjection>();
}

}  // namespace skep::sim
