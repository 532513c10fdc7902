// There is at most one Primary Component at any time.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class SinglePrimary : public Checker {
 public:
  std::string_view name() const override { return "single-primary"; }

  std::string check(const WorldState& world) override {
    const auto primaries = world.galera.primaries();
    if (!primaries.empty()) ++check_count_;
    if (primaries.size() > 1) {
      return "two Primary components: " + primaries[0]->saved.members + " and " +
             primaries[1]->saved.members;
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_single_primary() {
  return std::make_unique<SinglePrimary>();
}

}  // namespace skep::sim
