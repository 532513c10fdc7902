// The service resyncs only a member whose files have been damaged, only if skep.yaml allows that,
// and at most once a day. safe_resync.cc checks the resync itself.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class SafeAutomaticResync : public Checker {
 public:
  std::string_view name() const override { return "safe-automatic-resync"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const auto started_at =
        world.coordinator.ledger().facts().find(coordinator::fact::kLastAutomaticResync);
    const std::optional<Utc> previous = std::exchange(started_at_, started_at);
    const coordinator::Operation* operation = world.coordinator.current_operation();
    if (!started_at || started_at == previous || operation == nullptr) return "";
    const auto* resync = std::get_if<coordinator::ResyncParams>(&operation->params);
    // Otherwise the operator has switched to another copy of the ledger.
    if (resync == nullptr || operation->started_at != *started_at) return "";
    ++check_count_;
    const std::string subject = resync->node.value + " was resynced";
    if (!world.recorder.corrupted.contains(resync->node))
      return subject + ", but was never damaged";
    if (!world.config.intended.resyncs_corrupt_member)
      return subject + " without the operator's consent";
    return previous ? subject + " within a day of the last resync" : "";
  }

 private:
  std::optional<Utc> started_at_;
};

}  // namespace

std::unique_ptr<Checker> check_safe_automatic_resync() {
  return std::make_unique<SafeAutomaticResync>();
}

}  // namespace skep::sim
