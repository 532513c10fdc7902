#include "coordinator/health/stall.h"

#include <gmock/gmock.h>

#include "common/reasons/health.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace stall_test {

using namespace std::chrono_literals;
using protocol::Blocker;
using protocol::BlockerKind;
using testing::HasSubstr;

class StallTest : public testing::Test {
 protected:
  StallTest() {
    for (NodeState& member : fleet.nodes) {
      member.phase = Phase::Online;
      member.history.samples = 1;
      member.health = protocol::Health{.galera = {.state = "Synced", .cluster_status = "Primary"}};
      member.health->workload.emplace();
      member.health->routing = {.writer = NodeId("sw1"), .version = 1};
      member.health->routing.members.push_back({NodeId("sw1"), protocol::Usability::Usable});
    }
  }

  protocol::Health& health(std::size_t number) { return *fleet.nodes[number - 1].health; }
  protocol::StallReport& report(std::size_t number) { return health(number).stall; }

  void block_all(Duration time) {
    for (NodeState& member : fleet.nodes) member.health->stall.commits_blocked = time;
  }

  /// Returns the messages of all conditions.
  std::string findings() {
    Conditions conditions;
    for (NodeState& member : fleet.nodes) member.last_seen = now;
    checker.evaluate(fleet, now, conditions);
    for (const NodeState& member : fleet.nodes) check_local_waits(member, conditions);
    std::string text;
    for (const Condition& condition : conditions.take()) {
      text += condition.message;
      last = condition;
    }
    return text;
  }

  const Blocker alter{.kind = BlockerKind::SchemaChange,
                      .thread = {14, "app", "shop", 12s, "copy", "ALTER TABLE t FORCE"},
                      .progress = "44 % of stage 1 of 4"};
  const Blocker lock{.kind = BlockerKind::Lock, .thread = {13, "dump", "", 30s}, .table = "shop.t"};
  Tick now{1h};
  Fleet fleet = make_fleet(three_nodes(), Tick{});
  StallChecker checker;
  Condition last;
};

TEST_F(StallTest, IgnoresShortWaitsAndAReplicaThatOnlyLags) {
  block_all(6s);
  EXPECT_EQ(findings(), "");
  report(3).commits_blocked = 60s;
  EXPECT_EQ(findings(), "");
}

TEST_F(StallTest, NamesTheClientOfASchemaChangeOnAnyMember) {
  block_all(10s);
  report(1).blocker = report(2).blocker = report(3).blocker = alter;
  report(1).blocker->replicated = report(3).blocker->replicated = true;
  EXPECT_EQ(findings(),
            "no commit for 10 s: session 14 of app on sw2 is changing a table in shop (for 12 s, "
            "44 % of stage 1 of 4): ALTER TABLE t FORCE");
  EXPECT_EQ(last.reason, Reason::CommitsStalled);
  EXPECT_EQ(last.critical_after, 0s);
}

TEST_F(StallTest, BlamesALockOnlyOnAMemberThatTheOthersWaitFor) {
  block_all(10s);
  report(3).blocker = lock;
  EXPECT_THAT(findings(), HasSubstr("unknown"));
  report(3).requests_pause = true;
  health(3).galera.state = "Donor/Desynced";  // As it still says if it was blocked meanwhile.
  EXPECT_THAT(findings(), HasSubstr("session 13 of dump on sw3"));
  health(3).galera.state = "Synced";
  EXPECT_THAT(findings(),
              HasSubstr("session 13 of dump on sw3 holds a lock on shop.t (idle for 30"));
  EXPECT_THAT(last.explanation.fix.at(0), HasSubstr("skep sql sw3 -e 'KILL 13'"));
}

TEST_F(StallTest, AHungDiskOutranksTheStatementThatWaitsForIt) {
  block_all(10s);
  report(1).blocker = alter;
  report(2).disk_wait = 9s;
  EXPECT_THAT(findings(), HasSubstr("10 s: the data volume of sw2 has not completed a write"));
  EXPECT_EQ(last.reason, Reason::VolumeUnresponsive);
}

TEST_F(StallTest, ADiskThatKeepsStallingBrieflyIsSuspectedUnlessAllDo) {
  const protocol::Episodes waits{{14s, 2s}, {7s, 2s}, {0s, 2s}};
  for (NodeState& member : fleet.nodes) member.health->outcomes.disk_waits = waits;
  EXPECT_EQ(findings(), "");
  EXPECT_FALSE(checker.recent_suspect(1min, now));

  health(1).outcomes.disk_waits = {protocol::Episode{0s, 1s}};
  health(3).outcomes.disk_waits.clear();
  EXPECT_EQ(findings(), "");
  EXPECT_EQ(checker.recent_suspect(1min, now).value().summary,
            "the data volume of sw2 has stalled 3 times in 16 s");
}

TEST_F(StallTest, ASlowSyncDuringATransferIsNoHungDisk) {
  report(2).disk_wait = 9s;
  health(2).galera.transfer = {.in_progress = true, .stalled = 2s};
  EXPECT_EQ(findings(), "");
}

TEST_F(StallTest, OutlivesTheWriterAndEndsOnceWithItsDurationAndCause) {
  block_all(10s);
  report(1).blocker = alter;
  findings();
  now += 20s;
  health(1) = {};
  EXPECT_THAT(findings(), HasSubstr("no commit for 30 s: session 14"));
  EXPECT_FALSE(checker.take_ended());
  block_all(0s);
  EXPECT_EQ(findings(), "");
  const Stall stall = checker.take_ended().value();
  EXPECT_EQ(stall.duration, 30s);
  EXPECT_THAT(stall.cause, HasSubstr("ALTER TABLE t FORCE"));
  findings();
  EXPECT_FALSE(checker.take_ended());
}

TEST_F(StallTest, OneLockedTableIsOnlyAWarning) {
  report(1) = {.lock_wait = 15s, .blocker = lock};
  EXPECT_THAT(findings(), HasSubstr("clients have waited for 15 s: session 13 of dump on sw1"));
  EXPECT_EQ(last.reason, Reason::TableLocked);
  EXPECT_FALSE(last.critical_after);
}

TEST_F(StallTest, LastingWaitsForRowsNameTheHolderAndHowToEndIt) {
  const Blocker holder{
      .kind = BlockerKind::RowLock, .thread = {21, "batch", "shop", 30s}, .table = "shop.t"};
  report(1).blocker = health(1).outcomes.last_lock_holder = holder;
  health(1).outcomes.lock_waits = {protocol::Episode{0s, 12s}};
  EXPECT_EQ(findings(), "");

  health(1).outcomes.lock_waits = {protocol::Episode{0s, 20s}};
  EXPECT_THAT(findings(), HasSubstr("session 21 of batch on sw1 holds a lock on rows of shop.t"));
  EXPECT_EQ(last.reason, Reason::LockWaitsHigh);
  EXPECT_THAT(last.explanation.fix.at(0), HasSubstr("skep sql sw1 -e 'KILL 21'"));

  report(1).blocker.reset();
  EXPECT_THAT(findings(), HasSubstr("last for session 21"));
  EXPECT_THAT(last.explanation.fix.at(0), testing::Not(HasSubstr("KILL"))) << "it holds nothing";
}

TEST_F(StallTest, OccasionalWaitsForLocksAreNormal) {
  health(1).outcomes.lock_waits = {{150s, 4s}, {100s, 4s}, {50s, 4s}, {0s, 4s}};
  EXPECT_EQ(findings(), "");
}

TEST_F(StallTest, ALockThatHasDesyncedAMemberIsOnlyAWarning) {
  health(2).galera.state = "Donor/Desynced";
  report(2) = {.commits_blocked = 40s, .blocker = lock};
  EXPECT_THAT(findings(), HasSubstr("replication has waited for 40 s: session 13 of dump on sw2"));
  EXPECT_EQ(last.reason, Reason::TableLocked);
}

}  // namespace stall_test
}  // namespace skep::coordinator
