// The service replaces a machine by itself only after its member has really been out of the cluster
// for `auto_replace.after`, and no more often than `auto_replace.per_day` allows.

#include <map>
#include <set>
#include <string>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class SafeReplacement : public Checker {
 public:
  std::string_view name() const override { return "safe-replacement"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const coordinator::AutoReplaceConfig& config = world.config.intended.auto_replace;
    const coordinator::Facts& facts = world.coordinator.ledger().facts();
    for (const auto& [name, machine] : facts.all(coordinator::fact::kKeptMachine)) {
      if (!replaced_.insert(name).second) continue;
      ++check_count_;
      if (!config.enabled()) return name + " was replaced, although that is turned off";
      // The other members report a return only with their next sample.
      const Duration out_for = world.now - last_present_[NodeId(name)];
      if (out_for + kMemberDetectionDelay < config.after)
        return name + " was replaced " + format_duration(out_for) + " after it was last a member";
    }
    if (config.enabled()) note_members(world);
    if (facts.get(coordinator::fact::kAutomaticReplacements).size() > config.per_day)
      return "more machines were replaced than the daily limit allows";
    return "";
  }

 private:
  /// A member counts as present once it has been Synced for so long that the service must know.
  void note_members(const WorldState& world) {
    for (const auto& [node, machine] : world.machines) {
      if (!world.galera.is_synced(node)) last_absent_[node] = world.now;
      if (world.now - last_absent_[node] > kMemberDetectionDelay) last_present_[node] = world.now;
    }
  }

  std::map<NodeId, Tick> last_absent_;
  std::map<NodeId, Tick> last_present_;
  std::set<std::string> replaced_;
};

}  // namespace

std::unique_ptr<Checker> check_safe_replacement() {
  return std::make_unique<SafeReplacement>();
}

}  // namespace skep::sim
