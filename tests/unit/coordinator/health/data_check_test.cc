#include "coordinator/health/data_check.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "common/reasons/health.h"
#include "coordinator/health/checksums.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace data_check_test {

using namespace std::chrono_literals;
using protocol::TableKind;
using protocol::TaskKind;
using testing::ElementsAre;
using testing::IsEmpty;

Readings with_checksums(const std::vector<std::uint64_t>& sums, const char* engine = "InnoDB") {
  Readings readings;
  for (const std::uint64_t sum : sums)
    readings.push_back({.kind = TableKind::Table, .engine = engine, .rows = 2, .checksum = sum});
  return readings;
}

TEST(JudgeTableTest, ADifferenceNeedsASecondSnapshot) {
  EXPECT_EQ(judge_table(with_checksums({1, 1, 1}), {}), TableVerdict::Equal);
  EXPECT_EQ(judge_table(with_checksums({1, 2, 1}), {}), TableVerdict::Inconclusive);
  EXPECT_EQ(judge_table(with_checksums({3, 4, 3}), with_checksums({1, 2, 1})),
            TableVerdict::Different);
}

TEST(JudgeTableTest, ChangesOutsideTheSnapshotAreInconclusive) {
  Readings altered = with_checksums({1, 2});
  altered[0].altered_at = "later";
  EXPECT_EQ(judge_table(altered, with_checksums({1, 2})), TableVerdict::Inconclusive);
  const Readings aria = with_checksums({1, 2}, "Aria");
  EXPECT_EQ(judge_table(with_checksums({3, 4}, "Aria"), aria), TableVerdict::Inconclusive);
  EXPECT_EQ(judge_table(aria, aria), TableVerdict::Different);
}

TEST(JudgeTableTest, ATableThatHasDisappearedIsNotEqual) {
  EXPECT_EQ(judge_table(Readings(2), with_checksums({1, 2})), TableVerdict::Dropped);
  EXPECT_EQ(judge_table(Readings(2, {.kind = TableKind::View}), {}), TableVerdict::ReplacedByView);
}

class DataCheckTest : public testing::Test {
 protected:
  DataCheckTest() {
    harness.cluster.reports_roles = true;
    harness.up();
    add_tables(250);
  }

  static protocol::TableName table(int number) { return {"d", fmt::format("t{:05}", number)}; }
  void add_tables(int count) {
    for (fakes::FakeAgent* agent : harness.agents()) {
      for (int i = 0; i < count; ++i) agent->tables[table(i)] = with_checksums({1}).front();
    }
  }

  /// Starts a check, and lets the service run it.
  DataCheck verify() {
    harness.run(RecordRequest{.data_check = std::to_string(++commands)});
    return watch(5min).data_check.value().check;
  }
  View watch(Duration time) { return harness.run(WatchRequest{}, time); }
  std::vector<NodeId> differing_nodes() { return harness.agent(1).spec()->endpoint.differing; }
  std::ptrdiff_t pages() {
    return std::ranges::count(harness.agent(1).tasks_run, TaskKind::ChecksumTables);
  }

  BringUp harness;
  int commands = 0;
};

TEST_F(DataCheckTest, ReadsEachTableOnce) {
  const DataCheck check = verify();
  EXPECT_TRUE(check.finished);
  EXPECT_THAT(check.problems.first, IsEmpty());
  EXPECT_EQ(check.equal_tables, 250U);
  EXPECT_EQ(check.equal_rows, 500U);
  EXPECT_EQ(pages(), 3);
}

TEST_F(DataCheckTest, NamesTheOddMembersOfAllPagesUntilTheyAreEqual) {
  harness.agent(1).tables.erase(table(5));  // Its pages now end at other tables.
  harness.agent(3).tables[table(249)].checksum = 2;
  const DataCheck check = verify();
  EXPECT_THAT(check.problems.first,
              ElementsAre("d.t00005 differs on sw1 (sw1: no such table, sw2: 2 rows, sw3: 2 rows)",
                          testing::StartsWith("d.t00249 differs on sw3")));
  EXPECT_EQ(check.equal_tables, 248U);
  EXPECT_THAT(differing_nodes(), ElementsAre(node(1), node(3)));

  add_tables(250);
  harness.agent(2).tables[table(7)] = {.kind = TableKind::Unreadable, .error = "1205"};
  EXPECT_THAT(verify().problems.first,
              ElementsAre("d.t00007 is inconclusive, so try again later: sw2: 1205"));
  EXPECT_THAT(differing_nodes(), testing::SizeIs(2));
  add_tables(250);
  verify();
  EXPECT_THAT(differing_nodes(), IsEmpty());
}

TEST_F(DataCheckTest, ACommandCanRunItWithoutTheService) {
  for (int runs = 0; runs < 10; ++runs) {
    if (runs == 0 || harness.observe().data_check.value().due)
      harness.run(RecordRequest{.data_check = "a"});
    harness.advance(2s);
  }
  EXPECT_EQ(harness.observe().data_check.value().check.equal_tables, 250U);
}

TEST_F(DataCheckTest, SnapshotsAtDifferentSeqnosAreNotCompared) {
  harness.agent(2).snapshot_seqno = 8;
  harness.agent(2).tables[table(1)].checksum = 2;
  EXPECT_THAT(verify().problems.first, ElementsAre(testing::StartsWith("nothing was compared")));
  EXPECT_THAT(differing_nodes(), IsEmpty());
}

TEST_F(DataCheckTest, ARestartDoesNotWaitForIt) {
  harness.agent(2).endless_tasks = {TaskKind::ChecksumTables};
  EXPECT_FALSE(verify().finished);
  const View view = harness.run(OperateRequest{.operation = RestartParams{}});
  EXPECT_EQ(view.operations.back().state, OperationState::Succeeded);
}

TEST_F(DataCheckTest, AnInterruptedCommandStopsOnlyItsOwnCheck) {
  harness.agent(2).endless_tasks = {TaskKind::ChecksumTables};
  verify();
  harness.run(RecordRequest{.data_check = "other", .stop_data_check = true});
  EXPECT_TRUE(harness.agent(2).spec()->task);
  harness.run(RecordRequest{.data_check = "1", .stop_data_check = true});
  EXPECT_FALSE(harness.agent(2).spec()->task);
}

TEST_F(DataCheckTest, TheServiceRunsItOnlyIfAskedAndWarnsIfItIsIncomplete) {
  watch(1min);
  EXPECT_EQ(pages(), 0);
  harness.config().watch.verify_data = 720h;
  watch(1min);
  watch(1min);
  EXPECT_EQ(pages(), 3);

  harness.shift_wall_clock(720h);
  harness.agent(2).failing_tasks = {TaskKind::ChecksumTables};
  EXPECT_THAT(
      watch(1min).verdict.conditions,
      testing::Contains(testing::Field(&ActiveCondition::reason, Reason::DataCheckIncomplete)));
}

}  // namespace data_check_test
}  // namespace skep::coordinator
