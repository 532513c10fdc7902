// A resync sets the member's data aside before the copy starts, and copies only from the donor that
// the operator has confirmed.

#include <algorithm>
#include <utility>

#include "protocol/report/set_aside.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

std::ptrdiff_t count_resynced_copies(const SimMachine& machine) {
  const auto names = machine.host().files().list("/opt/mysql").value_or(std::vector<std::string>{});
  return std::ranges::count_if(names, [&](const std::string& name) {
    return name.starts_with(protocol::kResyncedPrefix) &&
           machine.file("/opt/mysql/" + name + "/ibdata1");
  });
}

class SafeResync : public Checker {
 public:
  std::string_view name() const override { return "safe-resync"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const auto& transfers = world.galera.snapshots();
    const bool new_transfer = std::exchange(transfers_, transfers.size()) != transfers.size();
    const coordinator::Operation* operation = world.coordinator.current_operation();
    if (operation == nullptr) return "";
    const auto* resync = std::get_if<coordinator::ResyncParams>(&operation->params);
    if (resync == nullptr || !world.machines.contains(resync->node)) return "";
    const SimMachine& machine = *world.machines.at(resync->node);
    const bool copying =
        operation->steps[operation->current].kind == coordinator::StepKind::CopyData;
    const std::pair attempt(operation->id, machine.id());
    if (!copying && world.galera.is_synced(resync->node))
      copies_before_[attempt] = count_resynced_copies(machine);
    if (!copying || !new_transfer || transfers.back().joiner != resync->node) return "";
    ++check_count_;
    if (!resync->discards && copies_before_.contains(attempt) &&
        count_resynced_copies(machine) <= copies_before_[attempt])
      return resync->node.value + " is being resynced, but its old data was not set aside";
    // After an outage, the operation fails and says that any donor may be used.
    const auto& ledger = world.coordinator.ledger();
    if (transfers.back().donor != resync->donor &&
        ledger.get(coordinator::fact::kResyncEpoch) == ledger.get(coordinator::fact::kEpoch))
      return resync->node.value + " is being resynced from " + transfers.back().donor.value;
    return "";
  }

 private:
  std::size_t transfers_ = 0;
  /// By operation and machine: the number of copies when the member was last Synced.
  std::map<std::pair<coordinator::OperationId, std::string>, std::ptrdiff_t> copies_before_;
};

}  // namespace

std::unique_ptr<Checker> check_safe_resync() {
  return std::make_unique<SafeResync>();
}

}  // namespace skep::sim
