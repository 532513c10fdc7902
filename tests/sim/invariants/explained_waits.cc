// Every wait, failure and refusal has a message and a reason code.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class ExplainedWaits : public Checker {
 public:
  std::string_view name() const override { return "explained-waits"; }

  std::string check(const WorldState& world) override {
    const auto& all = world.recorder.waits;
    for (; checked_ < all.size(); ++checked_) {
      ++check_count_;
      const Recorder::Wait& wait = all[checked_];
      if (wait.message.empty()) return wait.node.value + ": " + wait.what + " without a message";
      if (wait.reason == Reason::None) {
        return wait.node.value + ": " + wait.what + " without a reason code: " + wait.message;
      }
    }
    return "";
  }

 private:
  std::size_t checked_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_explained_waits() {
  return std::make_unique<ExplainedWaits>();
}

}  // namespace skep::sim
