// No disk is written on which somebody keeps something, until a person has given that very disk;
// and none of ours is made anew over what it holds.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class DiskSafety : public Checker {
 public:
  std::string_view name() const override { return "disk-safety"; }

  std::string check(const WorldState& world) override {
    for (const auto& [node, machine] : world.machines) {
      const HostModel& host = machine->host();
      if (machine->is_on() && machine->lost_foreign_database()) {
        return node.value + ": another database was there, and is gone";
      }
      if (host.reformatted_own_files()) return node.value + ": a file system was made over its own files";
      if (host.protected_disk_count() == 0) continue;
      ++check_count_;
      if (const std::string disk = host.overwritten_disk(); !disk.empty()) {
        return node.value + ": " + disk + " held something, was not given, and was written";
      }
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_disk_safety() {
  return std::make_unique<DiskSafety>();
}

}  // namespace skep::sim
