// Skep never writes to a disk with foreign data unless the operator gave it that disk. It never
// deletes a foreign database without consent, or reformats one of its own volumes that holds files.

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
        return node.value + ": a foreign database was deleted";
      }
      if (host.reformatted_own_files()) return node.value + ": a volume with files was reformatted";
      if (host.protected_disk_count() == 0) continue;
      ++check_count_;
      if (const std::string disk = host.overwritten_disk(); !disk.empty()) {
        return node.value + ": " + disk + " held foreign data and was written without consent";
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
