#include "agent/live_import/follower.h"

#include <gmock/gmock.h>

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::live_import {
namespace follower_test {

using protocol::ImportState;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class FollowerTest : public testing::Test {
 protected:
  // Columns of the query of the row.
  static constexpr std::size_t kId = 0, kIsSelf = 6, kInView = 7, kPosition = 8, kEarlier = 9,
                               kBinlogState = 11, kRecorded = 12;

  FollowerTest() {
    spec.node = NodeId("sw1");
    spec.peers = {{.node = spec.node}};
    spec.live_import = protocol::ImportSpec{.id = 7, .host = "old", .password = Secret("it's")};
    follower.set_spec(spec);
    follower.set_member(true);
  }

  /// Lets a second pass, answers an observation, and returns the SQL of the change that follows.
  std::string observe(bool is_writer = true) {
    now += 1s;
    follower.next(now);
    const std::vector<EffectResult> results{replicas, Rows{{{"wsrep_ready", ready}}},
                                            row_error ? EffectResult(*row_error) : Rows{{row}}};
    follower.on_results(results, is_writer, now);
    if (follower.due() != Tick{}) return "";
    const std::vector<Effect> change = follower.next(now);
    follower.on_results(std::vector<EffectResult>{change_result}, is_writer, now);
    return join(std::get<RunSql>(change.back()).statements, ";\n");
  }

  void set_replica(const char* applying, const char* error_number = "0", const char* error = "") {
    std::vector<std::string> status(60, "0");
    status[0] = "skep_import";
    status[12] = "Yes";
    status[13] = applying;
    status[34] = "3";
    status[37] = "";
    status[38] = error_number;
    status[39] = error;
    replicas = Rows{{status}};
    row[kIsSelf] = "1";
  }

  protocol::NodeSpec spec;
  Follower follower;
  Tick now = Tick{} + 1h;
  Rows replicas;
  std::string ready = "ON";
  std::vector<std::string> row{"7", "4",     "7", "0",   "sw2",       "",     "0",
                               "0", "0-1-5", "",  "700", "700-700-9", "0-1-5"};
  std::optional<Error> row_error;
  EffectResult change_result = Rows{};
};

TEST_F(FollowerTest, TheWriterClaimsAtOnceAndOthersOnlyLater) {
  EXPECT_THAT(observe(), HasSubstr("node = 'sw1' WHERE id = 7 AND version = 4"));
  for (int second = 0; second < 4; ++second) EXPECT_EQ(observe(false), "");
  EXPECT_THAT(observe(false), HasSubstr("node = 'sw1'"));
  row[kInView] = "1";
  EXPECT_EQ(observe(), "");
}

TEST_F(FollowerTest, StartsAfterTheLastGtidThatThisImportHasLogged) {
  row[kIsSelf] = "1";
  row[kEarlier] = "0-2-900,3-1-4";
  row[kBinlogState] = "0-1-8,0-2-900,3-1-4,700-700-9,701-700-2";
  row[kRecorded] = "0-1-9";
  EXPECT_THAT(observe(), AllOf(HasSubstr("gtid_slave_pos = '0-1-8'"), HasSubstr("= 'it''s'")));
}

TEST_F(FollowerTest, AMemberWithoutABinaryLogLeavesTheTakeoverToOthers) {
  row[kRecorded] = "0-1-6";
  EXPECT_EQ(observe(), "");
  EXPECT_EQ(follower.status(now)->state, ImportState::PositionUnknown);
}

TEST_F(FollowerTest, ReportsItsLagUntilTheObservationIsOld) {
  set_replica("Yes");
  EXPECT_EQ(observe(), "");
  EXPECT_EQ(follower.status(now)->state, ImportState::Following);
  EXPECT_EQ(follower.status(now)->lag, 3s);
  EXPECT_FALSE(follower.status(now + 1min));
}

TEST_F(FollowerTest, StopsOutsideThePrimaryComponentEvenIfPaused) {
  spec.paused = true;
  follower.set_spec(spec);
  set_replica("Yes");
  row_error = sql_error(1205, "Lock wait timeout exceeded");
  EXPECT_EQ(observe(), "");
  ready = "OFF";
  EXPECT_THAT(observe(), HasSubstr("STOP SLAVE"));
}

TEST_F(FollowerTest, AFailedStatementIsStoredWithoutItsPassword) {
  set_replica("No", "1396", "Query: 'create user u identified by 'secret''");
  EXPECT_THAT(observe(), AllOf(HasSubstr("user u"), Not(HasSubstr("secret"))));
}

TEST_F(FollowerTest, ARowThatIsMissingOrDamagedEndsTheFollowing) {
  set_replica("Yes");
  row[kPosition] = "'; DROP DATABASE shop";
  EXPECT_THAT(observe(), AllOf(HasSubstr("RESET SLAVE"), Not(HasSubstr("DROP"))));
  row_error = sql_error(1146, "Table doesn't exist");
  EXPECT_THAT(observe(), HasSubstr("RESET SLAVE"));
  EXPECT_EQ(follower.status(now)->state, ImportState::RecordMissing);
}

TEST_F(FollowerTest, AnOldSpecOrAnInterruptedSchemaChangeStartsNothing) {
  row[kIsSelf] = "1";
  row[kId] = "8";
  EXPECT_EQ(observe(), "");
  spec.live_import->id = 8;
  spec.live_import->interrupted_ddl = true;
  follower.set_spec(spec);
  EXPECT_EQ(observe(), "");
  spec.live_import->interrupted_ddl = false;
  follower.set_spec(spec);
  EXPECT_THAT(observe(), HasSubstr("START SLAVE"));
}

TEST_F(FollowerTest, SaysWhyItCannotStart) {
  row[kIsSelf] = "1";
  change_result = sql_error(1201, "Could not initialize master info structure");
  observe();
  EXPECT_EQ(follower.status(now)->state, ImportState::Blocked);
  EXPECT_THAT(follower.status(now)->error, HasSubstr("1201"));
}

TEST_F(FollowerTest, RemovesTheConnectionAfterTheImportAndThenRests) {
  set_replica("Yes");
  spec.live_import = protocol::ImportSpec{.id = 7};
  follower.set_spec(spec);
  EXPECT_THAT(observe(), HasSubstr("RESET SLAVE 'skep_import' ALL"));
  replicas = {};
  observe();
  EXPECT_FALSE(follower.due());
}

TEST(FollowerWithoutImportTest, LeavesTheReplicaOfSkep10Alone) {
  Follower follower;
  follower.set_spec({.node = NodeId("sw1"), .peers = {{.node = NodeId("sw1")}}});
  follower.set_member(true);
  EXPECT_FALSE(follower.due());
}

}  // namespace follower_test
}  // namespace skep::agent::live_import
