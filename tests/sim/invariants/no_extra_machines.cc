// An operation creates at most one machine for each node. Once no operation is in progress, every
// machine at the provider belongs to a node, so that none is billed unnoticed. A machine that
// the service has replaced belongs to its node for as long as the ledger keeps it.

#include <algorithm>
#include <set>
#include <tuple>

#include "common/machine_name.h"
#include "coordinator/model/nodes/roster.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class NoExtraMachines : public Checker {
 public:
  std::string_view name() const override { return "no-extra-machines"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const coordinator::Operation* operation = world.coordinator.current_operation();
    const auto& created = world.recorder.created_machines;
    for (; checked_ < created.size(); ++checked_) {
      const NodeId node = configured_name(created[checked_]);
      // A repair that runs in between may destroy the machine, so it starts a new count.
      const auto newest = world.coordinator.ledger().get(coordinator::fact::kLastOperation);
      if (operation != nullptr && !orders_.emplace(operation->id, newest, node).second)
        return "a second machine was created for " + node.value + " during " + operation->title;
    }
    const bool is_unfinished = world.in_some_ledger([](const coordinator::Ledger& ledger) {
      return !ledger.facts().get(coordinator::fact::kOperations).empty();
    });
    const bool has_operated = world.in_some_ledger([](const coordinator::Ledger& ledger) {
      return ledger.has(coordinator::fact::kLastOperation);
    });
    if (is_unfinished || !has_operated || world.coordinator.is_running() ||
        world.config.uses_hosts_provider())
      return "";
    ++check_count_;
    for (const NodeId& machine : world.datacenter.existing()) {
      const auto knows_machine = [&](const coordinator::Ledger& ledger) {
        const auto roster = resolve_roster(world.config.intended, ledger.facts()).nodes;
        return std::ranges::count(roster, machine, &coordinator::NodeConfig::name) > 0 ||
               ledger.has(coordinator::fact::kKeptMachine.of(machine.value));
      };
      if (!world.in_some_ledger(knows_machine))
        return machine.value + " still exists, but belongs to no node";
    }
    return "";
  }

 private:
  std::size_t checked_ = 0;
  std::set<std::tuple<coordinator::OperationId, coordinator::OperationId, NodeId>> orders_;
};

}  // namespace

std::unique_ptr<Checker> check_no_extra_machines() {
  return std::make_unique<NoExtraMachines>();
}

}  // namespace skep::sim
