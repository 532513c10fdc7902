// Every wait has a limit: each effect a deadline, each command an end.

#include <algorithm>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;

// A command ends by itself once nothing has moved for minutes.  While something does it may last,
// and so it may under faults; a whole bring-up without is through in less than this.
constexpr Duration kCommandEnds = 60min;

class Limits : public Checker {
 public:
  std::string_view name() const override { return "bounded-waits"; }

  std::string look(const Truth& truth) override {
    looked_at_ = truth.witness.ends;
    if (!truth.witness.endless.empty()) {
      const Witness::Boundless& one = truth.witness.endless.front();
      return one.node.value + " begins what may never end: " + one.words;
    }
    const bool for_ever =
        truth.coordinator.runs() &&
        truth.now - std::max(truth.coordinator.began(), truth.heals) > kCommandEnds;
    return for_ever ? "a command goes on for ever" : "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_limits() {
  return std::make_unique<Limits>();
}

}  // namespace skep::sim
