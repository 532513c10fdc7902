// Runs the disk conformance scenarios on this machine with the agent's real executor. This destroys
// all data on /dev/vdb, so tests/e2e/scenarios/vm-storage runs it in a virtual machine.
//
//   disk_scenarios --empties /dev/vdb FILE...

#include <atomic>
#include <cstdio>
#include <string>
#include <string_view>
#include <thread>

#include "agent/runtime/executor.h"
#include "common/files.h"
#include "tests/sim/conformance/disks_driver.h"
#include "tests/sim/conformance/runner.h"

namespace {

using namespace skep;

class RealClock : public sim::ScenarioClock {
 public:
  Tick now() const override { return SystemClock().now().tick; }
  void advance(Duration time) override { std::this_thread::sleep_for(time); }
};

class LocalMachine : public sim::DisksMachine {
 public:
  agent::EffectResult execute(const agent::Effect& effect) override {
    return executor_->execute(effect, {});
  }

 private:
  const std::atomic<bool> cancel_{false};
  std::unique_ptr<agent::Executor> executor_ = agent::make_executor(cancel_);
};

/// Removes the mounts, LVM volumes, data and disk claim of the previous scenario.
void wipe_disk() {
  const std::vector<std::vector<std::string>> tools{
      {"umount", "/run/skep-disks/docker", "/run/skep-disks/mysql"},
      {"vgchange", "--activate", "n"},
      {"wipefs", "--all", "--force", "/dev/vdb1"},
      {"wipefs", "--all", "--force", "/dev/vdb"},
      {"blkdiscard", "--zeroout", "/dev/vdb"},
      {"udevadm", "settle", "--timeout=30"},
      {"partx", "--delete", "/dev/vdb"},
      {"rm", "--force", "/var/lib/skep/disk-claim.json"}};
  LocalMachine machine;
  // Ignore failures: a tool also fails when there is nothing to remove.
  for (const auto& argv : tools) (void)machine.execute(agent::RunTool{.argv = argv});
}

std::string run_file(const std::string& file) {
  const auto text = read_file(file);
  const auto scenario = sim::parse_scenario(text && *text ? **text : "");
  if (!scenario) return scenario.error().message;
  wipe_disk();
  RealClock clock;
  const Tick start = clock.now();
  const auto drivers = sim::make_disks_driver(std::make_unique<LocalMachine>());
  std::string message = sim::run_scenario(*scenario, *drivers, clock);
  if (message.empty()) {
    std::printf("ok    %s (%s)\n", scenario->title.c_str(),
                format_duration(clock.now() - start).c_str());
  }
  return message;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 4 || argv[1] != std::string_view("--empties") ||
      argv[2] != std::string_view("/dev/vdb")) {
    std::fputs("usage: disk_scenarios --empties /dev/vdb FILE...\n", stderr);
    return 2;
  }
  std::setvbuf(stdout, nullptr, _IOLBF, 0);  // Show progress even through a pipe.
  int failed = 0;
  for (int i = 3; i < argc; ++i) {
    const std::string message = run_file(argv[i]);
    if (!message.empty()) std::printf("FAIL  %s: %s\n", argv[i], message.c_str());
    failed += message.empty() ? 0 : 1;
  }
  std::printf("%d passed, %d failed\n", argc - 3 - failed, failed);
  return failed == 0 ? 0 : 1;
}
