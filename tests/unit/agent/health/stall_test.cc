// The rows are those of MariaDB 11.8, during stalls that were caused on purpose.

#include <gmock/gmock.h>

#include "agent/health/member_probe.h"
#include "agent/health/outcome_probes.h"
#include "agent/health/sessions_probe.h"
#include "agent/health/stall_probes.h"
#include "agent/workload/blocker.h"
#include "common/strings.h"

namespace skep::agent {
namespace stall_test {

using protocol::BlockerKind;

struct ThreadRow {
  std::string id;
  std::string user = "system user";
  std::string state{};
  std::string info{};
  std::string percent{};
  std::string rows_changed{};
  std::string locked{};
  std::string written{};
  std::string awaited{};
  bool has_metadata_locks = false;
  bool rolls_back = false;
};

std::optional<protocol::Blocker> blocker_among(const std::vector<ThreadRow>& threads) {
  Rows rows;
  for (const ThreadRow& t : threads) {
    rows.rows.push_back({t.id, t.user, "shop", "9000", t.state, t.info, "1",
                         t.percent.empty() ? "0" : "4", t.percent, t.rows_changed, t.locked,
                         t.written, t.awaited, t.has_metadata_locks ? "1" : "0",
                         t.rolls_back ? "1" : "0"});
  }
  return workload::find_blocker(rows);
}

const ThreadRow kIdleApplier{.id = "2", .state = "wsrep applier committed"};
const ThreadRow kWaitingClient{"30", "app", "Waiting for certification",
                               "INSERT INTO t VALUES (1)"};

TEST(Blocker, IsNobodyWhereAllThreadsOnlyWait) {
  EXPECT_FALSE(blocker_among({kIdleApplier, kWaitingClient}));
  EXPECT_FALSE(blocker_among({{"35", "app", "Waiting to execute in isolation", "DROP TABLE t"}}));
}

TEST(Blocker, IsTheSchemaChangeWithItsProgressAndWithoutLiterals) {
  const auto blocker = blocker_among(
      {kIdleApplier,
       {"14", "app", "copy to tmp table", "/* x */ ALTER TABLE t COMMENT 'a'", "44"}});
  ASSERT_TRUE(blocker);
  EXPECT_EQ(blocker->kind, BlockerKind::SchemaChange);
  EXPECT_EQ(blocker->thread.text, "ALTER TABLE t COMMENT ?");
  EXPECT_EQ(blocker->progress, "44 % of stage 1 of 4");
  EXPECT_FALSE(blocker->replicated);
}

TEST(Blocker, IsTheWriteSetThatAnApplierWorksOn) {
  const auto blocker = blocker_among({kIdleApplier,
                                      {.id = "6",
                                       .state = "Update_rows_log_event::find_row()",
                                       .rows_changed = "304",
                                       .written = "shop.log"}});
  ASSERT_TRUE(blocker);
  EXPECT_EQ(blocker->kind, BlockerKind::WriteSet);
  EXPECT_EQ(blocker->table, "shop.log");
  EXPECT_EQ(blocker->progress, "304 rows changed");
}

TEST(Blocker, IsTheHolderOfTheLockOnTheWaitersTable) {
  const auto blocker = blocker_among(
      {{.id = "8", .state = "Waiting to execute in isolation", .info = "insert into orders ()"},
       {.id = "12", .user = "report", .locked = "shop.items"},
       {.id = "13", .user = "dump", .locked = "shop.orders"}});
  ASSERT_TRUE(blocker);
  EXPECT_EQ(blocker->kind, BlockerKind::Lock);
  EXPECT_EQ(blocker->thread.id, 13U);
  EXPECT_EQ(blocker->table, "shop.orders");
}

TEST(Blocker, IsNotASchemaChangeThatItselfWaitsForALock) {
  const ThreadRow ddl{
      .id = "2", .state = "Waiting for table metadata lock", .info = "DROP TABLE t"};
  EXPECT_EQ(blocker_among({ddl, {.id = "17", .user = "dump", .locked = "."}}).value().thread.id,
            17U);
  // Without the plugin, the holder is unknown.
  EXPECT_EQ(blocker_among({ddl}), protocol::Blocker{.kind = BlockerKind::Lock});
}

TEST(Blocker, IsTheHolderOfAGlobalLockUnlessThatIsABackup) {
  EXPECT_TRUE(blocker_among({kIdleApplier, {.id = "17", .user = "dump", .locked = "."}}));
  EXPECT_FALSE(blocker_among({kIdleApplier, {.id = "17", .user = "mysql", .locked = "."}}));
}

TEST(Blocker, IsADeadlockIfOnlyAppliersHoldLocks) {
  const char* waiting = "Waiting for table metadata lock";
  const auto blocker = blocker_among(
      {{.id = "6", .state = waiting, .info = "CREATE TRIGGER x", .locked = "shop.child"},
       {.id = "2", .state = "Waiting for certification", .written = "shop.parent"}});
  EXPECT_EQ(blocker.value().kind, BlockerKind::Deadlock);

  const ThreadRow ddl{.id = "6", .state = waiting, .info = "ALTER TABLE t FORCE"};
  const ThreadRow own_write{
      .id = "2", .state = "Waiting for certification", .written = "skep.site"};
  EXPECT_EQ(blocker_among({ddl, own_write}).value().kind, BlockerKind::Lock);
  const ThreadRow write{.id = "2", .state = "Waiting for certification", .written = "shop.u"};
  const ThreadRow aborted{.id = "40", .user = "app", .rolls_back = true};
  EXPECT_EQ(blocker_among({ddl, write, aborted}).value().kind, BlockerKind::Lock);

  const ThreadRow alone{.id = "6", .state = waiting, .info = "ALTER TABLE t", .written = "shop.t"};
  EXPECT_EQ(blocker_among({alone}).value().kind, BlockerKind::Lock) << "it takes two";
}

TEST(Blocker, IsADeadlockIfAClientsDdlWaitsForAnApplierThatWaitsForIt) {
  const ThreadRow ddl{.id = "19",
                      .user = "app",
                      .state = "Waiting to execute in isolation",
                      .info = "CREATE INDEX by_customer ON review (customer, id)",
                      .has_metadata_locks = true};
  const ThreadRow applier{.id = "2", .state = "Waiting for certification", .written = "shop.item"};
  const ThreadRow client{"30", "app", "Waiting for table metadata lock", "INSERT INTO item ()"};
  const auto is_deadlock = [&](std::vector<ThreadRow> threads) {
    threads.push_back(client);
    return blocker_among(threads).value().kind == BlockerKind::Deadlock;
  };
  EXPECT_TRUE(is_deadlock({ddl, applier}));
  EXPECT_EQ(blocker_among({ddl, applier}).value().thread.id, 19U);

  ThreadRow queued = ddl;
  queued.has_metadata_locks = false;
  EXPECT_FALSE(is_deadlock({queued, applier}));
  ThreadRow own_write = applier;
  own_write.written = "skep.sentinel";
  EXPECT_FALSE(is_deadlock({ddl, own_write}));
  EXPECT_FALSE(is_deadlock({ddl, kIdleApplier}));
  EXPECT_FALSE(is_deadlock({ddl, applier, {.id = "40", .user = "app", .rolls_back = true}}));
  EXPECT_FALSE(is_deadlock({ddl, applier, {.id = "40", .user = "dump", .locked = "shop.review"}}));
  EXPECT_FALSE(
      is_deadlock({ddl, applier, {"40", "app", "copy to tmp table", "ALTER TABLE t FORCE"}}));
}

TEST(Blocker, IsTheOldestHolderOfAwaitedRowsIfNothingElseExplainsTheWait) {
  const ThreadRow waiter{"30", "app", "Updating", "UPDATE orders SET paid = 1"};
  const ThreadRow oldest{.id = "21", .user = "batch", .awaited = "shop.orders"};
  const ThreadRow younger{.id = "22", .user = "app", .awaited = "shop.items"};
  const auto blocker = blocker_among({kIdleApplier, oldest, younger, waiter});
  ASSERT_TRUE(blocker);
  EXPECT_EQ(blocker->kind, BlockerKind::RowLock);
  EXPECT_EQ(blocker->thread.id, 21U);
  EXPECT_EQ(blocker->table, "shop.orders");
  EXPECT_TRUE(blocker->is_lock_holder());

  const ThreadRow dump{.id = "17", .user = "dump", .locked = "."};
  EXPECT_EQ(blocker_among({oldest, dump, waiter}).value().thread.id, 17U);
  const ThreadRow applier{.id = "2", .awaited = "shop.orders"};
  EXPECT_FALSE(blocker_among({applier, waiter})) << "an applier must not be killed";
}

TEST(Blocker, TellsSchemaChangesFromTransactions) {
  for (const char* ddl :
       {"OPTIMIZE TABLE t", "create index i on t (a)", "TRUNCATE t", "ANALYZE TABLE t",
        "SET STATEMENT lock_wait_timeout=? FOR ALTER TABLE t FORCE"}) {
    EXPECT_TRUE(workload::is_schema_change(ddl)) << ddl;
  }
  for (const char* other : {"", "SET STATEMENT", "UPDATE t SET a = ?", "DROP TEMPORARY TABLE t",
                            "CREATE TABLE c AS SELECT * FROM t", "ANALYZE SELECT SLEEP(?)"}) {
    EXPECT_FALSE(workload::is_schema_change(other)) << other;
  }
}

class BlockedCommits : public testing::Test {
 protected:
  /// Probes the member every two seconds, and returns for how long it reports commits as blocked.
  Duration after(Duration time) {
    for (const Tick end = now + time; now < end;) {
      now += 2s;
      seqno += commits_per_probe;
      paused_ns += paused ? 2'000'000'000 : 0;
      const Rows status{{{"wsrep_cluster_status", "Primary"},
                         {"wsrep_last_committed", std::to_string(seqno)},
                         {"wsrep_flow_control_requested", requests_pause ? "true" : "false"},
                         {"wsrep_flow_control_paused_ns", std::to_string(paused_ns)}}};
      MemberProbe().on_result(EffectResult(status), state, now);
    }
    return report_stall(state, now).commits_blocked;
  }

  void see_commit_of_age(const char* milliseconds) {
    const Rows rows{{{"500", "0", milliseconds, "", "", "", "", "", "", "", "", "1", "0"}}};
    SessionsProbe().on_result(EffectResult(rows), state, now);
  }

  HealthState state;
  Tick now{1h};
  std::int64_t seqno = 100;
  int commits_per_probe = 0;
  bool paused = false;
  bool requests_pause = false;
  std::uint64_t paused_ns = 0;
};

TEST_F(BlockedCommits, AnIdleMemberIsNotBlocked) {
  EXPECT_EQ(after(60s), 0s);
  EXPECT_FALSE(BlockerProbe().enabled(state));
}

TEST_F(BlockedCommits, FlowControlCountsOnlyWhileNothingCommits) {
  paused = true;
  commits_per_probe = 1;
  EXPECT_EQ(after(60s), 0s);
  commits_per_probe = 0;
  EXPECT_EQ(after(10s), 10s);
  EXPECT_TRUE(BlockerProbe().enabled(state));
  commits_per_probe = 1;
  EXPECT_EQ(after(2s), 0s);
}

// A causal read does not wait for flow control, so CommitProbe misses such a pause.
TEST_F(BlockedCommits, FlowControlIsRecordedAsOnePauseOfTheCommits) {
  paused = true;
  commits_per_probe = 1;
  after(60s);
  commits_per_probe = 0;
  after(10s);
  EXPECT_THAT(report_outcomes(state, now).commit_pauses,
              testing::ElementsAre(protocol::Episode{0s, 10s}));
}

TEST_F(BlockedCommits, AClientWhoseTableLockPausesTheClusterIsClosedInSingleWriterMode) {
  const auto closes = [this] {
    return contains(join(std::get<RunSql>(BlockerProbe().request(state)).statements, ";"),
                    "ID = 40 AND");
  };
  state.context.spec.endpoint.single_writer = paused = requests_pause = true;
  after(6s);
  const ThreadRow applier{.id = "2", .state = "Waiting to execute in isolation"};
  state.run.blocker = blocker_among({applier, {.id = "40", .user = "dump", .locked = "shop.t"}});
  state.run.blocker_since = now;
  after(2s);
  EXPECT_FALSE(closes()) << "a short dump may finish";
  after(2s);
  EXPECT_TRUE(closes());

  commits_per_probe = 1;
  after(2s);
  EXPECT_FALSE(closes()) << "commits get through";
  commits_per_probe = 0;
  after(6s);
  state.run.blocker = blocker_among({applier, {.id = "40", .user = "dump", .locked = "shop.t"}});
  EXPECT_TRUE(closes());

  state.context.spec.paused = true;
  EXPECT_FALSE(closes());
  state.context.spec.paused = state.context.spec.endpoint.single_writer = false;
  EXPECT_FALSE(closes());
  state.context.spec.endpoint.single_writer = true;
  requests_pause = false;
  after(2s);
  EXPECT_FALSE(closes()) << "another member is the cause";
}

TEST_F(BlockedCommits, TheTimeOfAStatementBeforeItsCommitDoesNotCount) {
  after(60s);
  see_commit_of_age("50000");
  EXPECT_EQ(after(2s), 6s);
  see_commit_of_age("");
  EXPECT_EQ(after(2s), 0s);
}

TEST_F(BlockedCommits, ACausalReadCountsBeyondItsTimeout) {
  after(60s);
  CommitProbe().on_start(state, now);
  EXPECT_EQ(after(20s), 20s);
  CommitProbe().on_result(Error{Code::TimedOut, "timed out"}, state, now);
  EXPECT_EQ(after(10s), 30s);
}

TEST_F(BlockedCommits, ACausalReadThatFailsAtOnceIsNoStall) {
  after(60s);
  CommitProbe().on_start(state, now);
  CommitProbe().on_result(Error{Code::Unavailable, "denied"}, state, now);
  EXPECT_EQ(after(20s), 0s);
}

TEST_F(BlockedCommits, AWriteToTheDiskIsPendingUntilItsResult) {
  DiskWriteProbe().on_start(state, now);
  EXPECT_EQ(report_stall(state, now + 7s).disk_wait, 7s);
  DiskWriteProbe().on_result(EffectResult(ToolResult{}), state, now + 8s);
  EXPECT_EQ(report_stall(state, now + 9s).disk_wait, 0s);
}

TEST_F(BlockedCommits, SlowWritesToTheDiskAreRemembered) {
  for (const Duration wait : {2'000ms, 100ms, 1'000ms}) {
    DiskWriteProbe().on_start(state, now);
    now += wait;
    DiskWriteProbe().on_result(EffectResult(ToolResult{}), state, now);
    now += 1s;
  }
  EXPECT_EQ(state.outcomes.disk_waits.report(now), (protocol::Episodes{{4'100ms, 2s}, {1s, 1s}}));
}

}  // namespace stall_test
}  // namespace skep::agent
