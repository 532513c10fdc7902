// All Primary Components, all commits and the ledger have the same state UUID. While that holds, no
// command reports a split brain.

#include "common/reasons/galera.h"
#include "tests/sim/invariants/checker.h"
#include "tests/sim/random_config.h"

namespace skep::sim {
namespace {

class SingleUuid : public Checker {
 public:
  std::string_view name() const override { return "single-uuid"; }

  std::string check(const WorldState& world) override {
    for (const Component* primary : world.galera.primaries()) {
      if (primary->uuid == kForeignUuid)
        return primary->saved.members + " serve a foreign database";
    }
    const auto& acknowledged = world.galera.acknowledged();
    if (acknowledged.empty()) return "";
    if (acknowledged.size() > 1) {
      return "rows were committed under two UUIDs: " + acknowledged.begin()->first + " and " +
             acknowledged.rbegin()->first;
    }
    for (const Component* primary : world.galera.primaries()) {
      ++check_count_;
      if (primary->uuid != acknowledged.begin()->first) {
        return "the Primary of " + primary->saved.members + " has UUID " + primary->uuid +
               ", but rows were committed under " + acknowledged.begin()->first;
      }
    }
    // One of two copies may predate a wipe or a restore.
    const bool agrees = world.in_some_ledger([&](const coordinator::Ledger& ledger) {
      const auto pinned = ledger.facts().find(coordinator::fact::kStateUuid);
      return !pinned || *pinned == acknowledged.begin()->first;
    });
    if (!agrees) {
      return "the ledger pins UUID " +
             world.coordinator.ledger().get(coordinator::fact::kStateUuid) +
             ", but rows were committed under " + acknowledged.begin()->first;
    }
    const auto& view = world.coordinator.final_view();
    if (view && view->error && view->state_uuid == acknowledged.begin()->first &&
        view->error->reason == Reason::MemberUuidMismatch && view->failed_node.empty()) {
      return "false split-brain report: " + view->error->message;
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_single_uuid() {
  return std::make_unique<SingleUuid>();
}

}  // namespace skep::sim
