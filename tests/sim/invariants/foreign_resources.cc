// What somebody else made on a host ends by his own hand, or stays.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class Legacies : public Checker {
 public:
  std::string_view name() const override { return "foreign-resources"; }

  std::string look(const Truth& truth) override {
    for (const auto& [node, site] : truth.sites) {
      if (site->is_burdened()) ++looked_at_;
      if (site->others_ended() > 0) {
        return node.value + " has left a swarm that is not the cluster's";
      }
      if (site->host().ended_engine_of_others()) {
        return node.value + ": somebody's engine was stopped, with what ran in it";
      }
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_legacy() {
  return std::make_unique<Legacies>();
}

}  // namespace skep::sim
