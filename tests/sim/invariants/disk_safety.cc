// No disk is written on which somebody keeps something, until a person has given that very disk;
// and none of ours is made anew over what it holds.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class Disks : public Checker {
 public:
  std::string_view name() const override { return "disk-safety"; }

  std::string look(const Truth& truth) override {
    for (const auto& [node, site] : truth.sites) {
      const HostModel& host = site->host();
      if (site->on() && site->lost_another_database()) {
        return node.value + ": another database was there, and is gone";
      }
      if (host.lost_its_files()) return node.value + ": a file system was made over its own files";
      if (host.disks_kept() == 0) continue;
      ++looked_at_;
      if (const std::string disk = host.taken_disk(); !disk.empty()) {
        return node.value + ": " + disk + " held something, was not given, and was written";
      }
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_disks() {
  return std::make_unique<Disks>();
}

}  // namespace skep::sim
