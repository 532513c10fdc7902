// The donor and the joiner of an SST run the same release series of MariaDB. mariabackup cannot
// prepare the files of another series, and the joiner has deleted its own data by then.

#include "protocol/mariadb/server_settings.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class SameSeriesSst : public Checker {
 public:
  std::string_view name() const override { return "same-series-sst"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const auto& snapshots = world.galera.snapshots();
    for (; checked_ < snapshots.size(); ++checked_) {
      ++check_count_;
      const NodeId& donor = snapshots[checked_].donor;
      const NodeId& joiner = snapshots[checked_].joiner;
      const std::string& from = world.machines.at(donor)->member_starts().image;
      const std::string& to = world.machines.at(joiner)->member_starts().image;
      if (protocol::series_of_image(from) != protocol::series_of_image(to))
        return joiner.value + " (" + to + ") got an SST from " + donor.value + " (" + from + ")";
    }
    return "";
  }

 private:
  std::size_t checked_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_same_series_sst() {
  return std::make_unique<SameSeriesSst>();
}

}  // namespace skep::sim
