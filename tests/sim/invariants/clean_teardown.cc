// A successful `down` leaves no containers, swarm membership or running Docker, and restores the
// files that Skep replaced. With --wipe-data, it also leaves no data.

#include <algorithm>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

bool includes_node(const coordinator::View& view, const NodeId& node) {
  return std::ranges::any_of(view.nodes, [&](const auto& entry) { return entry.name == node; });
}

class CleanTeardown : public Checker {
 public:
  std::string_view name() const override { return "clean-teardown"; }

  std::string check(const WorldState& world) override {
    const auto& view = world.coordinator.final_view();
    const bool done =
        view && !view->error && world.coordinator.run_kind() == coordinator::RunKind::Down;
    // The ledger can be switched after the command.
    const int switches = world.coordinator.ledger_switches();
    if (!done) switches_ = switches;
    if (!done || switches != switches_) return "";
    // An old copy of the ledger can say that the cluster is down already. No node is asked then.
    if (!world.coordinator.has_current_ledger() && view->changes == 0) return "";
    for (const auto& [node, machine] : world.machines) {
      // `down` cannot clean a node that was missing from skep.yaml.
      if (!machine->is_installed() || !includes_node(*view, node)) continue;
      // Nor one that was set up with another copy of the ledger.
      if (!world.coordinator.has_current_ledger() &&
          !world.coordinator.ledger().has(coordinator::fact::kAgentKey.of(node)))
        continue;
      ++check_count_;
      if (const std::string left = machine->describe_leftovers(); !left.empty()) {
        return node.value + ": after `down`, " + left;
      }
      if (world.coordinator.wipes_data() && world.galera.data(node).has_data()) {
        return node.value + ": data remains after `down --wipe-data`";
      }
    }
    return "";
  }

 private:
  int switches_ = 0;  ///< While the command ran.
};

}  // namespace

std::unique_ptr<Checker> check_clean_teardown() {
  return std::make_unique<CleanTeardown>();
}

}  // namespace skep::sim
