// At most one member bootstraps in each epoch, and none bootstraps empty once rows were committed.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class SingleBootstrap : public Checker {
 public:
  std::string_view name() const override { return "single-bootstrap"; }

  std::string check(const WorldState& world) override {
    const auto& all = world.galera.bootstraps();
    for (; checked_ < all.size(); ++checked_) {
      const Bootstrap& bootstrap = all[checked_];
      ++check_count_;
      const auto [before, fresh] = by_epoch_.try_emplace(bootstrap.epoch, bootstrap.node);
      const std::string epoch = "epoch " + std::to_string(bootstrap.epoch);
      if (!fresh)
        return epoch + " was bootstrapped by " + before->second.value + " and " +
               bootstrap.node.value;
      if (bootstrap.from_empty && !world.galera.acknowledged().empty()) {
        return bootstrap.node.value + " bootstrapped an empty cluster in " + epoch +
               " after rows had been committed";
      }
    }
    return "";
  }

 private:
  std::size_t checked_ = 0;
  std::map<Epoch, NodeId> by_epoch_;
};

}  // namespace

std::unique_ptr<Checker> check_single_bootstrap() {
  return std::make_unique<SingleBootstrap>();
}

}  // namespace skep::sim
