// After an agent has acknowledged a pause, it changes nothing on its node until it is resumed.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class PauseRespected : public Checker {
 public:
  std::string_view name() const override { return "pause-respected"; }

  std::string check(const WorldState& world) override {
    check_count_ += world.recorder.paused_effects - checked_;
    checked_ = world.recorder.paused_effects;
    if (world.recorder.paused_changes.empty()) return "";
    const auto& touch = world.recorder.paused_changes.front();
    return touch.node.value + " is paused, but its agent executed: " + touch.message;
  }

 private:
  std::uint64_t checked_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_pause_respected() {
  return std::make_unique<PauseRespected>();
}

}  // namespace skep::sim
