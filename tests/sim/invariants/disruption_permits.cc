// At most one permit is open. An agent disrupts a serving node only under that node's open permit.

#include <algorithm>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using coordinator::Intent;
using coordinator::IntentState;

class DisruptionPermits : public Checker {
 public:
  std::string_view name() const override { return "disruption-permits"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const auto all = world.coordinator.ledger().intents(coordinator::IntentKind::Permit);
    const auto open = [](const Intent& entry) { return entry.state == IntentState::Open; };
    check_count_ += all.size() - std::min(known_, all.size());
    known_ = all.size();
    if (std::ranges::count_if(all, open) > 1) return "two permits are open";
    const auto& disruptions = world.recorder.disruptions;
    for (; checked_ < disruptions.size(); ++checked_) {
      const Recorder::Disruption& entry = disruptions[checked_];
      if (entry.requested || !world.galera.is_synced(entry.node)) continue;
      ++check_count_;
      // The agent's permit must be the one that is still open in the ledger.
      const auto is_held = [&](const Intent& intent) {
        return open(intent) && intent.node == entry.node && entry.permit &&
               intent.as<coordinator::PermitIntent>().number == *entry.permit;
      };
      if (!world.in_some_ledger([&](const coordinator::Ledger& ledger) {
            return std::ranges::any_of(ledger.intents(coordinator::IntentKind::Permit), is_held);
          })) {
        return entry.node.value + " disrupted a serving member without a permit: " + entry.message;
      }
    }
    return "";
  }

 private:
  std::size_t known_ = 0;
  std::size_t checked_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_disruption_permits() {
  return std::make_unique<DisruptionPermits>();
}

}  // namespace skep::sim
