#include <gmock/gmock.h>

#include <future>

#include "agent/backup/commands/watchdog.h"
#include "agent/backup/repository/process_usage.h"
#include "agent/backup/restic/errors.h"
#include "common/reasons/backup.h"

namespace skep::backup::stall_test {

using namespace std::chrono_literals;
using testing::HasSubstr;

class StallDetectorTest : public testing::Test {
 protected:
  /// Lets the process use `cpu` and `io` each second. Returns the first stall, or "".
  std::string run(Duration time, Duration cpu, Bytes io) {
    for (const Tick end = now + time; now < end;) {
      now += 1s;
      process.cpu += cpu;
      process.io.count += io.count;
      if (const auto stall = detector.observe({process}, now)) return *stall;
    }
    return "";
  }

  Tick now{};
  ProcessUsage process{.pid = 7, .name = "mariadbd"};
  StallDetector detector{Watchdog::kLimits, now};
};

TEST_F(StallDetectorTest, SlowWorkMayTakeDays) {
  EXPECT_EQ(run(24h, 0ms, kib(20)), "");
  EXPECT_EQ(run(24h, 30ms, {}), "");
}

TEST_F(StallDetectorTest, WhatAnIdleServerUsesIsNoProgress) {
  EXPECT_EQ(run(1h, 900ms, mib(100)), "");
  process.state = 'D';
  EXPECT_THAT(run(Watchdog::kLimits.time, 5ms, kib(1)), HasSubstr("mariadbd waits for a disk"));
}

TEST_F(StallDetectorTest, AStoppedProcessCountsWhateverTheOthersDo) {
  process.state = 'T';
  EXPECT_EQ(run(10s, 1s, {}), "");
  process.state = 'R';
  EXPECT_EQ(run(1min, 1s, {}), "");
  process.state = 'T';
  EXPECT_EQ(run(1min, 1s, {}), "mariadbd was stopped by a signal");
}

TEST(ProcessUsageTest, ReadsAnyNameAndTheRealFiles) {
  const auto usage = parse_process_usage("12 (a) T (b) D 3 0 0 0 0 0 0 0 0 0 20 30 99",
                                         "rchar: 1\nwchar: 2\nread_bytes: 4\nwrite_bytes: 8\n");
  EXPECT_EQ(std::tie(usage.value().name, usage->state, usage->parent, usage->cpu, usage->io.count),
            std::tuple("a) T (b", 'D', 3, 500ms, 15U));
  EXPECT_EQ(read_process_usage("self").value().pid, ::getpid());
  EXPECT_FALSE(read_process_usage("0"));
}

TEST(WatchdogTest, NoticesABlockedThreadOnceItsReportsEnd) {
  std::promise<int> stalled;
  int intervals = 0;
  std::promise<Watchdog*> self;
  const auto started = self.get_future().share();
  Watchdog watchdog({.limits = {.time = 5ms, .cpu = 1h, .io = gib(1)},
                     .interval = 1ms,
                     .on_alive =
                         [&] {
                           if (++intervals <= 20) started.get()->note_progress();
                         },
                     .on_stall = [&](const std::string&) { stalled.set_value(intervals); }});
  self.set_value(&watchdog);
  EXPECT_EQ(stalled.get_future().get(), 25);
}

TEST(ResticErrorsTest, AStallHasItsOwnReasonUnlessResticHasNamedTheCause) {
  ResticErrors silent(Tick{});
  silent.add_stall("no CPU time or I/O");
  EXPECT_EQ(silent.outcome(130).error().reason, Reason::RepositoryStalled);
  ResticErrors failing(Tick{});
  failing.add("Save(<data/1>) returned error, retrying after 1s: dial tcp: refused", Tick{});
  failing.add_stall("no CPU time or I/O");
  EXPECT_EQ(failing.outcome(130).error().reason, Reason::RepositoryUnreachable);
}

}  // namespace skep::backup::stall_test
