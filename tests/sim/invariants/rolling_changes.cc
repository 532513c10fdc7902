// A restarted member keeps its image and settings until it is its node's turn to change them.

#include <algorithm>
#include <utility>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class RollingChanges : public Checker {
 public:
  std::string_view name() const override { return "rolling-changes"; }

  std::string check(const WorldState& world) override {
    const coordinator::Facts& facts = world.coordinator.ledger().facts();
    const bool stopped = !facts.has(coordinator::fact::kBootstrapGate) ||
                         facts.has(coordinator::fact::kDown) || world.galera.primaries().empty();
    const int switches = world.coordinator.ledger_switches();
    const bool switched = std::exchange(switches_, switches) != switches;
    for (const auto& [node, machine] : world.machines) {
      Member& member = members_[node];
      const auto own = coordinator::fact::kNodeSettings.of(node);
      const auto& assigned = facts.get(facts.has(own) ? own : coordinator::fact::kServerSettings);
      if (assigned != member.assigned) {
        // Only a stopped cluster, or another copy of the ledger, changes all nodes at once.
        if (stopped || switched || facts.has(own) || member.had_own) ++member.turns;
        member.assigned = assigned;
      }
      member.had_own = facts.has(own);
      if (std::exchange(member.machine_id, machine->id()) != machine->id()) member.turns = 1;
      const SimMachine::MemberStarts& now = machine->member_starts();
      if (now.count == member.started.count) continue;
      const std::string previous = std::exchange(member.started, now).settings;
      ++check_count_;
      if (previous != now.settings && member.turns-- == 0)
        return node.value + " started with " + now.settings + " before its turn; it had " +
               previous;
    }
    return "";
  }

 private:
  struct Member {
    std::string machine_id;
    SimMachine::MemberStarts started;
    protocol::ServerSettings assigned;  ///< According to the ledger.
    bool had_own = false;               ///< Whether a rollout had reached it at the last check.
    int turns = 0;                      ///< How many changes it may still apply.
  };

  std::map<NodeId, Member> members_;
  int switches_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_rolling_changes() {
  return std::make_unique<RollingChanges>();
}

}  // namespace skep::sim
