// No SST overwrites the data of a member that has lost a consistency vote, whether or not the
// member lived long enough to record that.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class UniqueRowsKept : public Checker {
 public:
  std::string_view name() const override { return "unique-rows-kept"; }

  std::string check(const WorldState& world) override {
    const auto& snapshots = world.galera.snapshots();
    for (; checked_ < snapshots.size(); ++checked_) {
      ++check_count_;
      if (snapshots[checked_].destroyed_unique_rows)
        return "an SST overwrote rows that only " + snapshots[checked_].joiner.value + " had";
    }
    return "";
  }

 private:
  std::size_t checked_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_unique_rows_kept() {
  return std::make_unique<UniqueRowsKept>();
}

}  // namespace skep::sim
