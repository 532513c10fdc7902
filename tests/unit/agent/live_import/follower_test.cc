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
  static constexpr std::size_t kId = 0, kExact = 3, kIsSelf = 6, kInView = 7, kPosition = 8,
                               kEarlier = 9, kBinlogState = 11, kRecorded = 12, kOnDisk = 13;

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
    const Rows galera{{{"wsrep_last_committed", std::to_string(seqno)}, {"wsrep_ready", ready}}};
    const std::vector<EffectResult> results{replicas, galera,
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
  std::int64_t seqno = 5'000'000;
  std::vector<std::string> row{"7", "4",     "7", "0",   "sw2",       "",      "0",
                               "0", "0-1-5", "",  "700", "700-700-9", "0-1-5", "1"};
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

TEST_F(FollowerTest, EveryMemberLocksAccountsThatAGrantHasCreated) {
  row[kInView] = "1";
  observe();
  const std::vector<Effect> effects = follower.next(now + 1s);
  EXPECT_THAT(std::get<RunSql>(effects.back()).statements.back(), HasSubstr("ACCOUNT LOCK"));
}

TEST_F(FollowerTest, AHeldReplicaIsLeftAloneForAWhile) {
  set_replica("No");
  replicas.rows[0][25] = "None";
  EXPECT_EQ(observe(), "");
  EXPECT_EQ(follower.status(now)->state, ImportState::Following);
  now += 20s;
  EXPECT_THAT(observe(), HasSubstr("SQL_THREAD"));
}

TEST_F(FollowerTest, AMemberWithoutABinaryLogLeavesTheTakeoverToOthers) {
  row[kRecorded] = "0-1-6";
  EXPECT_EQ(observe(), "");
  EXPECT_EQ(follower.status(now)->state, ImportState::PositionUnknown);
}

TEST_F(FollowerTest, WithoutTheTableOnlyALoggedGtidShowsThePosition) {
  row[kOnDisk] = "0";
  EXPECT_EQ(observe(), "");
  EXPECT_EQ(follower.status(now)->state, ImportState::PositionUnknown);
  row[kBinlogState] = "0-1-8,700-700-9";
  EXPECT_THAT(observe(), HasSubstr("node = 'sw1'"));
}

TEST_F(FollowerTest, WithoutTheTableTheRowIsInexactOnlyWhileAConnectionExists) {
  row[kOnDisk] = "0";
  set_replica("No");
  replicas.rows[0][12] = "No";
  EXPECT_THAT(observe(), HasSubstr("exact = TRUE, position = '0-1-5'"));
  row[kExact] = "1";
  const std::string start = observe();
  ASSERT_THAT(start, HasSubstr("exact = FALSE"));
  EXPECT_LT(start.find("CHANGE MASTER"), start.find("exact = FALSE"));
  EXPECT_LT(start.find("exact = FALSE"), start.rfind("START SLAVE"));
}

TEST_F(FollowerTest, WithoutTheTableAHolderLeavesAnExactPositionBehind) {
  row[kOnDisk] = "0";
  row[kIsSelf] = "1";
  row[kBinlogState] = "0-1-8,700-700-9";
  spec.paused = true;
  follower.set_spec(spec);
  EXPECT_THAT(observe(), HasSubstr("exact = TRUE, position = '0-1-8'"));
  row[kExact] = "1";
  EXPECT_THAT(observe(), HasSubstr("node = ''"));
}

TEST_F(FollowerTest, WithoutTheTableAMemberForgetsGtidsFromTimeToTime) {
  row[kOnDisk] = "0";
  row[kInView] = "1";
  EXPECT_EQ(observe(), "");
  seqno += 300'000;
  change_result = sql_error(1213, "Deadlock found");
  EXPECT_THAT(observe(), HasSubstr("gtid_slave_pos = ''"));
  change_result = Rows{};
  EXPECT_THAT(observe(), HasSubstr("gtid_slave_pos = ''"));
  EXPECT_EQ(observe(), "");
}

TEST_F(FollowerTest, TheFollowerOfASiteReconnectsToForgetGtids) {
  const Standing standing{.site = SiteTerms{}, .has_recorded_many = true};
  Observation seen{.replica = {.configured = true, .receiving = true, .applying = true},
                   .in_primary = true,
                   .row_is_known = true,
                   .row = Row{.id = 7, .started_id = 7, .holder = Holder::Self},
                   .is_recorded_on_disk = false};
  EXPECT_EQ(decide(*spec.live_import, standing, seen).action, Action::Stop);
  // The relay log may be all that is left of the source.
  seen.replica.receive_errno = 2003;
  EXPECT_EQ(decide(*spec.live_import, standing, seen).action, Action::None);
}

TEST_F(FollowerTest, ACheckpointHasNoneOfTheClustersOwnGtids) {
  row[kOnDisk] = "0";
  row[kRecorded] = "0-1-6,700-700-9";
  set_replica("Yes");
  EXPECT_THAT(observe(), HasSubstr("position = '0-1-6'"));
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

TEST_F(FollowerTest, SkipsOnlyAStatementThatLackedItsTableOnTheSourceToo) {
  const auto is_skipped = [&](const char* number, const std::string& error) {
    set_replica("No", number, error.c_str());
    return contains(observe(), "sql_slave_skip_counter = 1");
  };
  const std::string failed = "Error 'x' on query. Default database: 'app'. Query: '";
  EXPECT_TRUE(is_skipped("1051", failed + "DROP TABLE `a`,`b` /* generated by server */'"));
  EXPECT_TRUE(is_skipped("4091", failed + "DROP SEQUENCE `a`,`b` /* generated by server */'"));
  EXPECT_TRUE(is_skipped("1146", failed + "/* migration */ rename\n table a TO b'"));
  EXPECT_FALSE(is_skipped("1146", failed + "ALTER TABLE a RENAME table_b'"));
  EXPECT_FALSE(is_skipped("1050", failed + "RENAME TABLE a TO b'"));
  EXPECT_FALSE(is_skipped("1146", "Error executing row event: 'Table 'app.a' doesn't exist'"));

  // A new connection might begin with another transaction.
  set_replica("No", "1051", (failed + "DROP TABLE `a`'").c_str());
  replicas.rows[0][12] = "No";
  EXPECT_THAT(observe(), AllOf(HasSubstr("error = '1051"), Not(HasSubstr("skip_counter"))));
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

class MysqlFollowerTest : public FollowerTest {
 protected:
  MysqlFollowerTest() { row[kPosition] = "log.000002:154"; }

  /// The replica has got to `offset` in this run of the server.
  void set_applied(const char* running, const char* offset, const char* error_number = "0") {
    set_replica(running, error_number);
    SqlRow& status = replicas.rows[0];
    status[11] = "log.000002";
    status[12] = running;
    status[19] = "skep.%,sys.%";
    status[23] = offset;
    status[44] = "No";
  }
};

TEST_F(MysqlFollowerTest, StartsOnlyFromAnExactRowAndStoresTheClustersGtid) {
  EXPECT_EQ(observe(), "");
  EXPECT_EQ(follower.status(now)->state, ImportState::PositionUnknown);
  row[kExact] = row[kIsSelf] = "1";
  EXPECT_THAT(observe(), AllOf(HasSubstr("MASTER_LOG_FILE = 'log.000002', MASTER_LOG_POS = 154"),
                               HasSubstr("earlier_gtids = @@gtid_binlog_pos")));
}

TEST_F(MysqlFollowerTest, StoresItsPositionOnceAMinuteUnlessATransactionTakesLonger) {
  set_applied("Yes", "154");
  EXPECT_EQ(observe(), "");
  now += 2min;
  EXPECT_EQ(observe(), "");
  set_applied("Yes", "900");
  EXPECT_THAT(observe(), HasSubstr("STOP SLAVE"));
  set_applied("No", "950");
  EXPECT_THAT(observe(), HasSubstr("exact = TRUE, position = 'log.000002:950'"));
  EXPECT_EQ(follower.status(now)->state, ImportState::Following);
}

TEST_F(MysqlFollowerTest, DistrustsItsPositionAfterARestartOrAnInterruption) {
  set_applied("No", "900");
  replicas.rows[0][19] = "";
  EXPECT_THAT(observe(), AllOf(HasSubstr("node = ''"), Not(HasSubstr("exact"))));
  set_applied("No", "900", "1213");
  EXPECT_THAT(observe(), AllOf(HasSubstr("node = ''"), Not(HasSubstr("exact"))));
  set_applied("Yes", "900");
  ready = "OFF";
  EXPECT_THAT(observe(), HasSubstr("RESET SLAVE"));
}

TEST_F(MysqlFollowerTest, AFailedTransactionLeavesAnExactPosition) {
  set_applied("No", "900", "1062");
  EXPECT_THAT(observe(), HasSubstr("exact = TRUE, position = 'log.000002:900', error = '1062"));
}

}  // namespace follower_test
}  // namespace skep::agent::live_import
