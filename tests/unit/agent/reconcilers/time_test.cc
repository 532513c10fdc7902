#include "agent/reconcilers/host/time/reconciler.h"
#include "common/reasons/host.h"
#include "tests/support/host_fixture.h"
#include "tests/support/pass_outcome.h"

namespace skep::agent::time {
namespace time_test {

using support::RefusesWith;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* kTracking =
    "0A4D0001,10.77.0.1,3,1700000000.1,0.000123000,-0.00002,0.00001,1.2,0.01,0.2,0.001,0.002,"
    "64.2,Normal\n";
constexpr const char* kUnsynchronised =
    "00000000,,0,0.0,0.000000000,0.0,0.0,0.0,0.0,0.0,1.0,1.0,0.0,Not synchronised\n";

class TimeTest : public support::HostFixture {
 protected:
  void SetUp() override {
    host->units["chrony.service"] = {"loaded", "active", true};
    host->tracking = kTracking;
  }
};

TEST_F(TimeTest, AcceptsASynchronizedClock) {
  ASSERT_TRUE(run<TimeReconciler>());
  EXPECT_THAT(host->changes(), IsEmpty());
}

TEST_F(TimeTest, StartsAnInactiveService) {
  host->units["chrony.service"].active = "inactive";
  ASSERT_TRUE(run<TimeReconciler>());
  EXPECT_THAT(host->changes(), ElementsAre("start chrony.service"));
}

TEST_F(TimeTest, WaitsForATimeServer) {
  host->tracking = kUnsynchronised;
  const auto outcome = run<TimeReconciler>();
  ASSERT_TRUE(outcome);
  EXPECT_EQ(std::get<Wait>(*outcome).reason, Reason::NoTimeSource);
}

TEST_F(TimeTest, WaitsUntilTimesyncdHasSetTheClock) {
  host->units.clear();
  host->units["systemd-timesyncd.service"] = {"loaded", "active", true};
  EXPECT_EQ(std::get<Wait>(run<TimeReconciler>().value()).reason, Reason::NoTimeSource);
  host->files.put("/run/systemd/timesync/synchronized", "");
  EXPECT_FALSE(std::holds_alternative<Wait>(run<TimeReconciler>().value()));
}

TEST_F(TimeTest, WaitsForAClockThatIsFarOff) {
  host->tracking = "0A4D0001,10.77.0.1,3,1.0,-63.2,0,0,0,0,0,0,0,64.0,Normal\n";
  const auto outcome = run<TimeReconciler>();
  ASSERT_TRUE(outcome);
  EXPECT_THAT(std::get<Wait>(*outcome).message, HasSubstr("-63200 ms off"));
}

TEST_F(TimeTest, NeverBlocksANodeThatHasJoinedAQuorum) {
  host->files.put("/var/lib/skep/consul/node-id", "7a\n");
  host->tracking = kUnsynchronised;
  EXPECT_FALSE(std::holds_alternative<Wait>(run<TimeReconciler>().value()));
  host->hang("chronyc");
  EXPECT_FALSE(std::holds_alternative<Wait>(run<TimeReconciler>().value()));
  host->units.clear();
  EXPECT_FALSE(std::holds_alternative<Wait>(run<TimeReconciler>().value()));
}

TEST_F(TimeTest, RefusesAHostWithoutATimeService) {
  host->units.clear();
  const auto outcome = run<TimeReconciler>();
  ASSERT_FALSE(outcome);
  EXPECT_THAT(support::outcome_of(outcome), RefusesWith(Reason::NoTimeService));
}

TEST_F(TimeTest, DoesNothingInAContainer) {
  host->units.clear();
  context.host.virtualization = "systemd-nspawn";
  ASSERT_TRUE(run<TimeReconciler>());
  EXPECT_EQ(TimeReconciler(context).findings({}).time.source, "container host");
  EXPECT_EQ(host->effects(), 0U);
}

TEST_F(TimeTest, ReportsAHungTool) {
  host->hang("chronyc");
  EXPECT_EQ(error_text(run<TimeReconciler>()), "chronyc timed out");
}

TEST_F(TimeTest, RejectsMalformedToolOutput) {
  host->garble("chronyc");
  const auto outcome = run<TimeReconciler>();
  ASSERT_FALSE(outcome);
  EXPECT_EQ(outcome.error().code, Code::Corrupt);
}

TEST_F(TimeTest, ConvergesAfterAnyPowerCut) {
  support::check_power_cuts<TimeReconciler>(context, [](fakes::FakeHost& bare) {
    bare.units["chrony.service"] = {"loaded", "inactive", true};
    bare.tracking = kTracking;
  });
}

}  // namespace time_test
}  // namespace skep::agent::time
