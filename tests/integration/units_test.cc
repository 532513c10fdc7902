// Tests against a real systemd. units_test.sh boots a container and runs this program in it.

#include "agent/runtime/executor/units.h"

#include <gmock/gmock.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/effects/unit_name.h"
#include "agent/runtime/watchers/unit_watcher.h"
#include "common/files.h"

namespace skep::agent::executor {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

constexpr const char* kUnit = "skep-test.service";

class UnitsTest : public testing::Test {
 protected:
  void SetUp() override {
    if (::access("/run/systemd/system", F_OK) != 0) GTEST_SKIP() << "no systemd here";
  }
  void TearDown() override {
    if (IsSkipped()) return;
    EXPECT_TRUE(change({UnitVerb::Stop, kUnit}));
    EXPECT_TRUE(remove_file(std::string("/etc/systemd/system/") + kUnit));
    EXPECT_TRUE(change({UnitVerb::Reload}));
  }

  void install_unit(const std::string& service) {
    ASSERT_TRUE(
        replace_file(std::string("/etc/systemd/system/") + kUnit,
                     "[Service]\n" + service + "\n[Install]\nWantedBy=multi-user.target\n"));
    ASSERT_TRUE(change({UnitVerb::Reload}));
  }
  Result<void> change(const ChangeUnit& desired) { return change_unit(desired, cancel); }
  std::string active() { return inspect_unit(kUnit)->active; }

  std::atomic<bool> cancel{false};
};

TEST_F(UnitsTest, StartsAndStopsAndAwaitsTheJob) {
  install_unit("ExecStart=/bin/sleep 1000\nExecStartPre=/bin/sleep 0.3");
  EXPECT_EQ(active(), "inactive");

  const auto started = change({UnitVerb::Start, kUnit});

  ASSERT_TRUE(started) << started.error().message;
  EXPECT_EQ(active(), "active");
  EXPECT_TRUE(change({UnitVerb::Start, kUnit}));
  EXPECT_TRUE(change({UnitVerb::Restart, kUnit}));
  EXPECT_EQ(active(), "active");
  EXPECT_TRUE(change({UnitVerb::Stop, kUnit}));
  EXPECT_EQ(active(), "inactive");
}

TEST_F(UnitsTest, RestartKillsAHungService) {
  install_unit(
      "ExecStart=/bin/sh -c 'trap \"\" TERM; while :; do sleep 1; done'\nTimeoutStopSec=600");
  ASSERT_TRUE(change({UnitVerb::Start, kUnit}));
  const std::string before = inspect_unit(kUnit)->invocation;

  const auto restarted = change({UnitVerb::Restart, kUnit, Duration{60'000}, /*kill_first=*/true});

  ASSERT_TRUE(restarted) << restarted.error().message;
  EXPECT_EQ(active(), "active");
  EXPECT_NE(inspect_unit(kUnit)->invocation, before);
  // Replace the service, so that TearDown() does not wait for it either.
  install_unit("ExecStart=/bin/sleep 1000");
  EXPECT_TRUE(change({UnitVerb::Restart, kUnit, Duration{60'000}, /*kill_first=*/true}));
}

TEST_F(UnitsTest, ReportsAFailedJob) {
  install_unit("Type=oneshot\nExecStart=/bin/false");

  const auto started = change({UnitVerb::Start, kUnit});

  ASSERT_FALSE(started);
  EXPECT_EQ(started.error().code, Code::Unavailable);
  EXPECT_EQ(started.error().message,
            "skep-test.service: the systemd job finished with result \"failed\"");
  EXPECT_EQ(active(), "failed");
}

TEST_F(UnitsTest, TimesOutOnASlowJob) {
  install_unit("Type=oneshot\nExecStart=/bin/sleep 1000");

  const auto started = change({UnitVerb::Start, kUnit, Duration{300}});

  ASSERT_FALSE(started);
  EXPECT_EQ(started.error().code, Code::TimedOut);
}

TEST_F(UnitsTest, EnablesAndDisables) {
  install_unit("ExecStart=/bin/sleep 1000");
  EXPECT_FALSE(inspect_unit(kUnit)->enabled);

  const auto enabled = change({UnitVerb::Enable, kUnit});

  ASSERT_TRUE(enabled) << enabled.error().message;
  EXPECT_TRUE(inspect_unit(kUnit)->enabled);
  EXPECT_TRUE(change({UnitVerb::Disable, kUnit}));
  EXPECT_FALSE(inspect_unit(kUnit)->enabled);
}

TEST_F(UnitsTest, ReportsAnUnknownUnit) {
  install_unit("ExecStart=/bin/sleep 1000");

  EXPECT_EQ(inspect_unit("skep-none.service")->load, "not-found");
  EXPECT_EQ(change({UnitVerb::Start, "skep-none.service"}).error().code, Code::NotFound);
  EXPECT_EQ(change({UnitVerb::Enable, "skep-none.service"}).error().code, Code::NotFound);
}

class UnitWatcherTest : public UnitsTest {
 protected:
  /// Waits for an event with this unit and state, skipping all others.
  bool receives(const std::string& name, const std::string& state, Duration timeout = 10s) {
    const Tick deadline = clock.now().tick + timeout;
    while (clock.now().tick < deadline) {
      watcher.connect_if_due(clock.now().tick);
      std::vector<Event> events;
      watcher.take(clock.now().tick, events);
      for (const Event& event : events) {
        const auto& item = std::get<UnitEvent>(event);
        if (item.unit == name && item.active == state) return true;
      }
      pollfd polled = watcher.poll_fd();
      ::poll(&polled, 1, 100);
    }
    return false;
  }

  SystemClock clock;
  SystemRandom random;
  UnitWatcher watcher{{kUnit}, random};
};

TEST_F(UnitWatcherTest, ReportsStartAndStop) {
  install_unit("ExecStart=/bin/sleep 1000");
  watcher.connect_if_due(clock.now().tick);

  ASSERT_TRUE(change({UnitVerb::Start, kUnit}));
  EXPECT_TRUE(receives(kUnit, "active"));
  ASSERT_TRUE(change({UnitVerb::Stop, kUnit}));
  EXPECT_TRUE(receives(kUnit, "inactive"));
}

TEST_F(UnitWatcherTest, ReportsMountAndUnmount) {
  install_unit("ExecStart=/bin/sleep 1000");
  const char* path = "/run/skep-test";
  watcher.connect_if_due(clock.now().tick);
  ::mkdir(path, 0755);

  ASSERT_EQ(::mount("none", path, "tmpfs", 0, nullptr), 0);
  EXPECT_TRUE(receives(mount_unit(path), ""));
  ASSERT_EQ(::umount(path), 0);
  EXPECT_TRUE(receives(mount_unit(path), "inactive"));
  ::rmdir(path);
}

// Reconcilers repeatedly probe units that are not loaded.
TEST_F(UnitWatcherTest, ProbingAUnitCausesNoEvent) {
  install_unit("ExecStart=/bin/sleep 1000");
  watcher.connect_if_due(clock.now().tick);

  ASSERT_TRUE(inspect_unit(kUnit));
  EXPECT_FALSE(receives(kUnit, "", 2s));
}

TEST_F(UnitWatcherTest, ReportsEveryUnitAfterReconnecting) {
  install_unit("ExecStart=/bin/sleep 1000");
  watcher.connect_if_due(clock.now().tick);

  ASSERT_EQ(::system("systemctl kill -s KILL dbus.service"), 0);
  EXPECT_TRUE(receives(kUnit, ""));
}

}  // namespace
}  // namespace skep::agent::executor
