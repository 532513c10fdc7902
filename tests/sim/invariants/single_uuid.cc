// One UUID among Primaries: of those that stand, of all that was ever committed, and of the ledger.
// While that is so, no command ends for a Primary of another history.

#include "tests/sim/invariants/checker.h"
#include "tests/sim/random_config.h"

namespace skep::sim {
namespace {

class Uuid : public Checker {
 public:
  std::string_view name() const override { return "single-uuid"; }

  std::string look(const Truth& truth) override {
    for (const Component* one : truth.galera.primaries()) {
      if (one->uuid == kAnotherUuid) return one->saved.members + " serve another database";
    }
    const auto& told = truth.galera.told();
    if (told.empty()) return "";
    if (told.size() > 1) {
      return "rows were committed under two UUIDs: " + told.begin()->first + " and " +
             told.rbegin()->first;
    }
    for (const Component* one : truth.galera.primaries()) {
      ++looked_at_;
      if (one->uuid != told.begin()->first) {
        return "the Primary of " + one->saved.members + " is of UUID " + one->uuid +
               ", and rows were committed under " + told.begin()->first;
      }
    }
    if (!truth.coordinator.ledger_is_right()) return "";
    const auto pinned = truth.coordinator.ledger().facts().find(coordinator::fact::kStateUuid);
    if (pinned && *pinned != told.begin()->first) {
      return "the ledger pins UUID " + *pinned + ", and rows were committed under " +
             told.begin()->first;
    }
    const auto& ended = truth.coordinator.ended();
    if (ended && ended->failed && ended->state_uuid == told.begin()->first &&
        ended->failed->reason == Reason::MemberUuidMismatch && ended->failed_node.empty()) {
      return "there is one history, and a command said: " + ended->failed->message;
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_uuid() {
  return std::make_unique<Uuid>();
}

}  // namespace skep::sim
