// Whatever was done to the routing tables is repaired within a minute, if one agent and its member
// stay up for that long.

#include <algorithm>
#include <map>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

constexpr Duration kMaxTableRepairTime{60'000};

class TablesRepaired : public Checker {
 public:
  std::string_view name() const override { return "tables-repaired"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const ReplicatedTables* tables = world.galera.primary_tables();
    if (tables == nullptr || !tables->tampered_at || !is_damaged(tables->routing)) {
      able_.clear();
      return "";
    }
    ++check_count_;
    for (const auto& [node, agent] : world.agents) {
      const SimMachine& machine = *world.machines.at(node);
      const bool able = agent->is_running() && machine.spec() && !machine.spec()->down &&
                        world.galera.can_commit(node) && !machine.host().agent_is_locked_out;
      const auto [entry, is_new] = able_.try_emplace(node, Run{agent->run_id(), world.now});
      if (!able || entry->second.id != agent->run_id()) {
        able_.erase(entry);
      } else if (world.now - std::max(entry->second.since, *tables->tampered_at) >
                 kMaxTableRepairTime) {
        return node.value + " has not repaired the routing tables";
      }
    }
    return "";
  }

 private:
  struct Run {
    std::uint64_t id = 0;
    Tick since;
  };
  std::map<NodeId, Run> able_;
};

}  // namespace

bool is_damaged(const fakes::FakeRoutingTables& tables) {
  constexpr std::uint64_t kImplausible = std::uint64_t{1} << 60U;
  return tables.damage != fakes::TableDamage::None || tables.record.version > kImplausible ||
         std::ranges::any_of(tables.accounts,
                             [](const auto& row) { return row.second.revision > kImplausible; });
}

std::unique_ptr<Checker> check_tables_repaired() {
  return std::make_unique<TablesRepaired>();
}

}  // namespace skep::sim
