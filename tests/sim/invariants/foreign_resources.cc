// Skep never leaves a swarm or stops a Docker daemon that was there before it.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class ForeignResources : public Checker {
 public:
  std::string_view name() const override { return "foreign-resources"; }

  std::string check(const WorldState& world) override {
    for (const auto& [node, machine] : world.machines) {
      if (machine->needs_operator()) ++check_count_;
      if (machine->foreign_swarms_left() > 0) {
        return node.value + " has left a swarm that is not the cluster's";
      }
      if (machine->host().stopped_foreign_docker()) {
        return node.value + ": a foreign Docker daemon was stopped";
      }
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_foreign_resources() {
  return std::make_unique<ForeignResources>();
}

}  // namespace skep::sim
