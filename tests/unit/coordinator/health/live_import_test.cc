#include "coordinator/health/live_import.h"

#include <gmock/gmock.h>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace live_import_test {

using namespace std::chrono_literals;
using protocol::ImportState;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class LiveImportTest : public testing::Test {
 protected:
  LiveImportTest() {
    harness.cluster.reports_roles = true;
    harness.up();
    resume(7);
    report(2, {.state = ImportState::Following, .follower = node(2), .lag = 2s});
  }

  void resume(std::uint64_t id) {
    harness.config().live_import = {.id = id, .host = "old", .password = Secret("p")};
    harness.run(RecordRequest{.live_import = ImportChange{id, "mariadb://u@old:3306"}});
  }
  void report(int number, protocol::ImportStatus status) {
    status.id = harness.config().live_import.id;
    harness.agent(number).live_import = std::move(status);
  }
  const protocol::ImportSpec& spec(int number) {
    return harness.agent(number).spec().value().live_import.value();
  }
  /// Returns the import's warnings after the service has run for `time`.
  std::vector<ReasonCode> warnings_after(Duration time) {
    std::vector<ReasonCode> reasons;
    for (const ActiveCondition& active : harness.run(WatchRequest{}, time).verdict.conditions) {
      if (active.severity == Severity::Warning && to_string(active.reason).starts_with("Import"))
        reasons.push_back(active.reason);
    }
    return reasons;
  }

  BringUp harness;
};

TEST_F(LiveImportTest, TheSpecsNameTheSourceUntilTheImportEnds) {
  EXPECT_FALSE(harness.run(OperateRequest{.operation = RestartParams{}}).error);
  EXPECT_EQ(spec(3), harness.config().live_import);
  harness.run(RecordRequest{.live_import = ImportChange{.id = 8}});
  EXPECT_EQ(spec(3), protocol::ImportSpec{.id = 8});
  EXPECT_FALSE(harness.observe().live_import);
}

TEST_F(LiveImportTest, ALoginThatTheLedgerDoesNotKnowIsNotSent) {
  harness.config().live_import.id = 8;
  harness.up();
  EXPECT_TRUE(spec(1).has_ended());
}

TEST_F(LiveImportTest, WarnsOnlyIfNobodyTakesOver) {
  EXPECT_EQ(harness.observe().live_import.value().status.follower, node(2));
  EXPECT_THAT(warnings_after(1min), IsEmpty());
  harness.power_off(2);
  EXPECT_THAT(warnings_after(20s), IsEmpty());
  EXPECT_THAT(warnings_after(1min), ElementsAre(Reason::ImportStopped));
}

TEST_F(LiveImportTest, AReportFromBeforeTheOperatorResumedDoesNotCount) {
  resume(8);
  EXPECT_TRUE(harness.observe().live_import.value().problem);
}

TEST_F(LiveImportTest, AFailedTransactionWarnsAtOnceAndSaysWhereToSkipIt) {
  report(2, {.state = ImportState::CannotApply, .follower = node(2), .error = "1062 Duplicate"});
  EXPECT_THAT(warnings_after(5s), ElementsAre(Reason::ImportStopped));
  EXPECT_THAT(full_text(harness.observe().live_import.value().problem.value()),
              testing::AllOf(HasSubstr("1062"), HasSubstr("skep sql sw2")));
}

TEST_F(LiveImportTest, OnlyALastingLagIsAWarning) {
  report(2, {.state = ImportState::Following, .follower = node(2), .lag = 10min});
  EXPECT_THAT(warnings_after(1min), IsEmpty());
  EXPECT_THAT(warnings_after(6min), ElementsAre(Reason::ImportLagging));
}

TEST_F(LiveImportTest, AnOutageStopsItOnlyIfASchemaChangeWasInterrupted) {
  harness.cluster.views_saved = false;
  for (const bool interrupted : {false, true}) {
    for (int number = 1; number <= 3; ++number) {
      harness.power_off(number);
      harness.agent(number).database.interrupted_ddl = interrupted;
    }
    ASSERT_FALSE(harness.up().error);
    EXPECT_EQ(spec(1).interrupted_ddl, interrupted);
  }
  resume(8);
  EXPECT_FALSE(spec(1).interrupted_ddl);
}

}  // namespace live_import_test
}  // namespace skep::coordinator
