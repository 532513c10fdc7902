// Consul, the swarm and members exist on a host only after the ledger has opened their gates.

#include <algorithm>

#include "common/machine_name.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using coordinator::Incarnation;
using coordinator::Ledger;

Incarnation incarnation_of(const Ledger& ledger) {
  return ledger.facts().find(coordinator::fact::kIncarnation).value_or(1);
}

bool has_swarm_init(const Ledger& ledger, Incarnation oldest) {
  return std::ranges::any_of(
      ledger.intents(coordinator::IntentKind::SwarmInit), [&](const auto& intent) {
        return std::get<coordinator::SwarmInitIntent>(intent.params).incarnation >= oldest;
      });
}

bool may_run(const Ledger& ledger, const NodeId& node) {
  const Incarnation incarnation = incarnation_of(ledger);
  for (const auto key : {coordinator::fact::kJoinAllowed, coordinator::fact::kMember}) {
    if (ledger.get(key.of(node)) == incarnation) return true;
  }
  // A node that is leaving has its container until its agent removes it.
  if (ledger.has(coordinator::fact::kHasLeft.of(node))) return true;
  // So does a lost machine that the service has replaced, until it is discarded.
  if (ledger.has(coordinator::fact::kKeptMachine.of(node.value))) return true;
  for (const auto& intent : ledger.intents(coordinator::IntentKind::Bootstrap)) {
    if (intent.node == node) return true;
  }
  // A recovery closes the gate while the members' containers still exist.
  return !ledger.intents(coordinator::IntentKind::Recovery).empty();
}

class GateOrder : public Checker {
 public:
  std::string_view name() const override { return "gate-order"; }

  std::string check(const WorldState& world) override {
    if (world.coordinator.has_current_ledger()) follow_incarnations(world.coordinator.ledger());
    // Two copies of the ledger can be in different incarnations.
    const Incarnation oldest = world.coordinator.has_current_ledger() ? oldest_live_ : 1;
    const bool quorate = world.in_some_ledger([&](const Ledger& ledger) {
      return ledger.get(coordinator::fact::kQuorateGate) >= oldest;
    });
    const bool swarmed =
        world.in_some_ledger([&](const Ledger& ledger) { return has_swarm_init(ledger, oldest); });
    for (const auto& [node, machine] : world.machines) {
      const bool consul = machine->has_container("consul");
      const bool swarm = machine->in_swarm();
      const bool member = machine->has_container("db-" + configured_name(node).value);
      if (!consul && !swarm && !member) continue;
      ++check_count_;
      if (consul && !quorate) {
        return node.value + " started Consul before all servers were prepared";
      }
      if (swarm && !swarmed) {
        return node.value + " is in a swarm that has no intent in the ledger";
      }
      const auto allows_member = [&name = node](const Ledger& ledger) {
        return may_run(ledger, name);
      };
      if (member && !world.in_some_ledger(allows_member)) {
        return node.value + " has a member without permission to bootstrap or join";
      }
    }
    return "";
  }

 private:
  void follow_incarnations(const Ledger& ledger) {
    const Incarnation incarnation = incarnation_of(ledger);
    if (incarnation < incarnation_ || (incarnation > incarnation_ && down_))
      oldest_live_ = incarnation;
    incarnation_ = incarnation;
    down_ = ledger.has(coordinator::fact::kDown);
  }

  Incarnation incarnation_ = 1;
  /// The oldest incarnation whose Consul and swarm may still exist. `down` removes them, but an
  /// incarnation that starts because all managers have left the swarm does not.
  Incarnation oldest_live_ = 1;
  bool down_ = false;
};

}  // namespace

std::unique_ptr<Checker> check_gate_order() {
  return std::make_unique<GateOrder>();
}

}  // namespace skep::sim
