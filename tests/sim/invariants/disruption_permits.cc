// One permit at a time; nothing disruptive is begun where a member serves without one that is open
// in the ledger for just that node.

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
    if (!world.coordinator.has_current_ledger()) {
      checked_ = world.recorder.disruptions.size();
      return "";
    }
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
      // A holder begins only what it was given leave for and has not given back.
      const auto held = std::ranges::find_if(all, [&](const Intent& intent) {
        return open(intent) && intent.node == entry.node && entry.permit &&
               intent.as<coordinator::PermitIntent>().number == *entry.permit;
      });
      if (held == all.end()) {
        return entry.node.value + " began without a permit, where its member serves: " + entry.message;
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
