// A restarted member keeps its image and settings until it is its node's turn to change them.

#include "agent/reconcile/context.h"
#include "protocol/codec.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

/// Whether the node has a spec that was applied in this incarnation and not released by a permit.
bool has_applied_spec(const SimMachine& machine) {
  const auto read = [&machine](const std::string& path) {
    return protocol::decode_node_spec(machine.file(path).value_or(""));
  };
  const auto applied = read(std::string(agent::kAppliedSpecPath));
  const auto spec = read("/var/lib/skep/spec");
  return applied && spec && applied->swarm.cluster == spec->swarm.cluster;
}

class RollingChanges : public Checker {
 public:
  std::string_view name() const override { return "rolling-changes"; }

  std::string check(const WorldState& world) override {
    for (const auto& [node, machine] : world.machines) {
      SimMachine::MemberStarts& before = known_[node];
      const SimMachine::MemberStarts& now = machine->member_starts();
      if (now.count == before.count) continue;
      const std::string previous = std::exchange(before, now).settings;
      if (previous.empty() || !has_applied_spec(*machine)) continue;
      ++check_count_;
      if (previous != now.settings)
        return node.value + " started with " + now.settings + " before its turn; it had " +
               previous;
    }
    return "";
  }

 private:
  std::map<NodeId, SimMachine::MemberStarts> known_;
};

}  // namespace

std::unique_ptr<Checker> check_rolling_changes() {
  return std::make_unique<RollingChanges>();
}

}  // namespace skep::sim
