#include "coordinator/health/data_check.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "coordinator/health/checksums.h"
#include "coordinator/render/verify.h"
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

/// Compares a table of three slices on two members.
class AlteredTableTest : public testing::Test {
 protected:
  AlteredTableTest() {
    comparison.check.members = {node(1), node(2)};
    comparison.check.pending.push_back({.slice = {table, "", 1'000}});
  }

  /// Reads the next slice. Its checksum is 1 on sw1.
  void read_slice(std::uint64_t checksum_on_sw2 = 1) {
    const protocol::TableSlice slice = comparison.check.pending.at(0).slice;
    comparison.check.task.emplace().checksums.emplace().slices.push_back(slice);
    Page page;
    for (protocol::TableChecksum& reading : with_checksums({1, checksum_on_sw2})) {
      reading.end = slice.start.empty() ? "a" : slice.start == "a" ? "b" : "";
      page.emplace_back().tables.push_back(reading);
    }
    add_page(page, Utc{}, comparison);
  }

  const protocol::TableName table{"d", "t"};
  Comparison comparison;
};

TEST_F(AlteredTableTest, DdlAfterEverySliceDoesNotKeepTheComparisonFromEnding) {
  read_slice();
  for (int i = 0; i < 2; ++i) {
    add_changed_table(table, comparison.check);
    read_slice();  // The first one again.
    read_slice();
  }
  EXPECT_TRUE(comparison.check.pending.empty());
  EXPECT_EQ(comparison.check.equal_tables, 1U);
}

TEST_F(AlteredTableTest, EqualRowsInTheRestDoNotClearADifferenceInTheFirstSlice) {
  read_slice();
  add_changed_table(table, comparison.check);
  read_slice(2);
  read_slice(2);
  for (int i = 0; i < 2 && !comparison.check.pending.empty(); ++i) read_slice();
  EXPECT_TRUE(comparison.check.pending.empty());
  EXPECT_EQ(comparison.differences.size(), 1U);
  EXPECT_EQ(comparison.check.equal_tables, 0U);
}

class DataCheckTest : public testing::Test {
 protected:
  DataCheckTest() {
    harness.cluster.reports_roles = true;
    harness.config().watch.verify_data = 0s;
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
  /// Changes a table as DDL does. It then has `odd_checksum` on sw2.
  void alter(int number, std::uint64_t odd_checksum) {
    ++ddl_seqno;
    for (fakes::FakeAgent* agent : harness.agents()) {
      agent->tables[table(number)].altered_at = std::to_string(agent->ddl_clock++);
      agent->catalog = protocol::Catalog{.schemas = {.valid = {{ddl_seqno, ddl_seqno}}}};
    }
    harness.agent(2).tables[table(number)].checksum = odd_checksum;
  }
  View watch(Duration time) { return harness.run(WatchRequest{}, time); }
  std::vector<NodeId> differing_nodes() { return harness.agent(1).spec()->endpoint.differing; }
  std::ptrdiff_t pages() {
    return std::ranges::count(harness.agent(1).tasks_run, TaskKind::ChecksumTables);
  }

  BringUp harness;
  int commands = 0;
  std::int64_t ddl_seqno = 0;
};

TEST_F(DataCheckTest, ReadsEachTableOnce) {
  const DataCheck check = verify();
  EXPECT_TRUE(check.finished);
  EXPECT_THAT(check.problems.first, IsEmpty());
  EXPECT_EQ(check.equal_tables, 250U);
  EXPECT_EQ(check.equal_rows, 500U);
  EXPECT_EQ(pages(), 6);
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
  harness.agent(2).tables[table(249)] = {.kind = TableKind::Unreadable, .error = "1205"};
  EXPECT_THAT(verify().problems.first,
              ElementsAre("d.t00249 is inconclusive, so try again later: sw2: 1205"));
  EXPECT_THAT(differing_nodes(), ElementsAre(node(3)));
  add_tables(250);
  verify();
  EXPECT_THAT(differing_nodes(), IsEmpty());
}

TEST_F(DataCheckTest, ACommandCanRunItWithoutTheService) {
  for (int runs = 0; runs < 20; ++runs) {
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

TEST_F(DataCheckTest, ALargeTableTakesSeveralSnapshots) {
  for (fakes::FakeAgent* agent : harness.agents()) agent->tables[table(3)].rows = 2'000'000;
  EXPECT_EQ(verify().equal_rows, 2'000'498U);
}

class ServiceCheckTest : public DataCheckTest {
 protected:
  ServiceCheckTest() {
    watch(2min);  // Until the agents have scanned their catalogs.
    harness.config().watch.verify_data = 720h;
  }

  static bool is_incomplete(const View& view) {
    return std::ranges::count(view.verdict.conditions, Reason::DataCheckIncomplete,
                              &ActiveCondition::reason) > 0;
  }
};

TEST_F(ServiceCheckTest, ComparesEverythingOnceInEachInterval) {
  EXPECT_TRUE(watch(2min).data_check.value().history.whole_at);
  watch(2min);
  EXPECT_EQ(pages(), 6);
  harness.shift_wall_clock(720h);
  watch(2min);
  EXPECT_EQ(pages(), 12);
}

TEST_F(ServiceCheckTest, ComparesOnlyTheAlteredTableAndClearsItsDifference) {
  watch(2min);
  alter(7, 2);
  harness.agent(3).tables[table(8)].altered_at = "100";  // As after an SST.
  EXPECT_EQ(watch(1min).data_check.value().check.equal_tables, 0U);
  EXPECT_THAT(differing_nodes(), ElementsAre(node(2)));
  alter(7, 1);
  watch(1min);
  EXPECT_THAT(differing_nodes(), IsEmpty());
}

TEST_F(ServiceCheckTest, TheNewFilesOfOneMemberTakeNoFurtherListing) {
  watch(2min);
  const auto before = pages();
  for (auto& [name, sum] : harness.agent(3).tables) sum.altered_at = "100";
  alter(240, 1);
  EXPECT_EQ(watch(1min).data_check.value().check.equal_tables, 1U);
  EXPECT_EQ(pages() - before, 2);
}

TEST_F(ServiceCheckTest, AnAlteredTableDoesNotWaitForAHugeOne) {
  for (fakes::FakeAgent* agent : harness.agents()) agent->tables[table(3)].rows = 1ULL << 62;
  watch(20s);
  alter(200, 2);
  EXPECT_FALSE(watch(20s).data_check.value().check.finished);
  EXPECT_THAT(differing_nodes(), ElementsAre(node(2)));
}

TEST_F(ServiceCheckTest, AnAcknowledgedDifferenceIsNotRaisedAgain) {
  harness.agent(2).tables[table(7)].checksum = 2;
  watch(2min);
  harness.run(RecordRequest{});
  alter(9, 1);
  EXPECT_THAT(watch(1min).nodes[1].verdict.conditions, IsEmpty());
  EXPECT_THAT(differing_nodes(), ElementsAre(node(2)));
}

TEST_F(ServiceCheckTest, RidesOutFailuresAndWarnsOnlyIfTheyLast) {
  harness.agent(2).failing_tasks = {TaskKind::ChecksumTables};
  EXPECT_FALSE(is_incomplete(watch(5min)));
  EXPECT_TRUE(is_incomplete(watch(15min)));
  harness.agent(2).failing_tasks = {};
  const View view = watch(10min);
  EXPECT_FALSE(is_incomplete(view));
  EXPECT_EQ(view.data_check.value().check.equal_tables, 250U);
}

TEST_F(ServiceCheckTest, WarnsIfAComparisonHasNotEndedOneIntervalAfterItWasDue) {
  const auto is_overdue_after = [this](Duration time) {
    harness.shift_wall_clock(time);
    const View view = watch(1min);
    return std::ranges::count(view.verdict.conditions, Reason::DataCheckOverdue,
                              &ActiveCondition::reason) > 0;
  };
  harness.config().watch.verify_data = 1h;
  ASSERT_TRUE(watch(2min).data_check.value().history.whole_at);
  harness.agent(2).endless_tasks = {TaskKind::ChecksumTables};
  EXPECT_FALSE(is_overdue_after(90min));
  EXPECT_TRUE(is_overdue_after(40min));
}

/// The cluster is a replica of lyra, which has the same tables. Its follower is sw2.
class SourceCheckTest : public DataCheckTest {
 protected:
  SourceCheckTest() {
    const std::vector<Pairing> paired{{.number = 1, .name = "lyra", .promotable = true}};
    const protocol::Leadership leadership{.epoch = 2, .primary = 1};
    EXPECT_TRUE(
        harness.ledger().put({{fact::kPairedSites, paired}, {fact::kLeadership, leadership}}));
    const protocol::ReplicaProgress following{.state = protocol::FollowState::Following, .lag = 1s};
    harness.cluster.site = protocol::SiteStatus{.role = protocol::SiteRole::Replica,
                                                .leadership = leadership,
                                                .progress = following,
                                                .follower = node(2)};
    harness.agent(2).source_tables = harness.agent(2).tables;
  }

  auto& source() { return *harness.agent(2).source_tables; }
  protocol::ReplicaProgress& progress() { return *harness.cluster.site->progress; }

  /// Returns the lines of `skep verify --data`, apart from the one about equal members.
  std::vector<std::string> verify_sites() {
    std::vector<std::string> lines;
    for (const VerifyCheck& line : data_checks(verify(), {})) {
      if (contains(line.message, "on this cluster's members for 250 tables")) continue;
      lines.push_back((line.skipped ? "skipped " : line.passed ? "pass " : "FAIL ") + line.message);
    }
    return lines;
  }
  bool is_raised(ReasonCode reason, Duration after = 1min) {
    const View view = watch(after);
    return std::ranges::count(view.verdict.conditions, reason, &ActiveCondition::reason) > 0;
  }
};

TEST_F(SourceCheckTest, NamesWhatDiffersFromTheSourceAndBlamesNoMember) {
  const auto equal_tables = source();
  source()[table(7)].checksum = 2;
  source().erase(table(8));
  source()[table(300)] = source()[{"skep", "sentinel"}] = equal_tables.begin()->second;
  EXPECT_THAT(verify_sites(),
              ElementsAre("FAIL d.t00007 differs from lyra (here: 2 rows, lyra: 2 rows)",
                          "FAIL d.t00008 differs from lyra (here: 2 rows, lyra: no such table)",
                          "FAIL d.t00300 differs from lyra (here: no such table, lyra: 2 rows)",
                          "pass equal checksums here and on lyra for 248 tables"));
  EXPECT_THAT(differing_nodes(), IsEmpty());
  EXPECT_TRUE(is_raised(Reason::ReplicaDiffers));
  EXPECT_TRUE(harness.agent(2).spec()->site->differs);

  source() = equal_tables;
  EXPECT_THAT(verify_sites(), ElementsAre("pass equal checksums here and on lyra for 250 tables"));
  EXPECT_FALSE(is_raised(Reason::ReplicaDiffers));
  EXPECT_FALSE(harness.agent(2).spec()->site->differs);
}

TEST_F(SourceCheckTest, TheMembersAreStillComparedInTheRestOfATableThatDiffers) {
  source()[table(3)].rows = 1;
  for (fakes::FakeAgent* agent : harness.agents()) agent->tables[table(3)].rows = 600'000;
  harness.agent(3).tables[table(3)].rows = 600'001;
  EXPECT_THAT(verify().problems.first,
              ElementsAre(testing::StartsWith("d.t00003 differs from lyra"),
                          testing::StartsWith("d.t00003 differs on sw3")));
}

TEST_F(SourceCheckTest, SaysWhyTheSitesWereNotComparedAndKeepsAKnownDifference) {
  source()[table(7)].checksum = 2;
  verify();
  harness.agent(2).source_tables.reset();
  EXPECT_THAT(verify_sites(), ElementsAre("FAIL not compared with lyra: sw2: no link"));
  progress().lag = 20s;
  EXPECT_THAT(verify_sites(),
              ElementsAre("FAIL not compared with lyra: this replica is 20 s behind"));
  progress().delay = 1h;
  EXPECT_THAT(verify_sites(),
              ElementsAre("skipped not compared with lyra: this replica has a delay"));
  EXPECT_TRUE(is_raised(Reason::ReplicaDiffers));
}

TEST_F(SourceCheckTest, TheServiceWaitsForAReplicaThatIsBehind) {
  harness.config().watch.verify_data = 720h;
  source()[table(7)].checksum = 2;
  progress().lag = 20s;
  EXPECT_FALSE(is_raised(Reason::DataCheckIncomplete, 20min));
  EXPECT_EQ(pages(), 0);
  progress().lag = 1s;
  EXPECT_TRUE(is_raised(Reason::ReplicaDiffers, 5min));
  EXPECT_FALSE(is_raised(Reason::DataCheckIncomplete));
}

TEST_F(SourceCheckTest, TheServiceOfADelayedReplicaComparesOnlyItsMembersAndDoesNotWarn) {
  harness.config().watch.verify_data = 720h;
  progress().delay = 1h;
  harness.agent(2).source_tables.reset();
  EXPECT_EQ(watch(5min).data_check.value().check.equal_tables, 250U);
  EXPECT_FALSE(is_raised(Reason::DataCheckIncomplete));
}

TEST(DataChecksTest, AReplicaNeedsNoSecondMemberAndAPrimaryPointsToItsReplicas) {
  const DataCheck check{
      .members = {node(1)}, .seqno = 7, .source = SourceCheck{.name = "vega", .equal_tables = 2}};
  const auto says = [](const char* text) {
    return testing::Field(&VerifyCheck::message, testing::HasSubstr(text));
  };
  EXPECT_THAT(data_checks(check, {}), ElementsAre(says("here and on vega for 2 tables")));
  EXPECT_THAT(data_checks({.members = {node(1)}}, {{.name = "lyra"}}),
              ElementsAre(says("no second member"), says("the replica lyra, run `skep verify")));
}

class RepairTest : public DataCheckTest {
 protected:
  RepairTest() {
    for (const int number : {7, 8}) harness.agent(2).tables[table(number)].checksum = 2;
    verify();
  }
  OperationView repair(const protocol::TableName& name) {
    return harness.run(OperateRequest{.operation = RepairParams{name, node(1)}}).operations.back();
  }
};

TEST_F(RepairTest, AMemberDiffersUntilItsLastTableIsRepaired) {
  EXPECT_EQ(repair(table(7)).state, OperationState::Succeeded);
  EXPECT_THAT(differing_nodes(), ElementsAre(node(2)));
  repair(table(8));
  EXPECT_THAT(differing_nodes(), IsEmpty());
}

TEST_F(RepairTest, NothingIsRewrittenUnlessEveryMemberHasSavedItsRows) {
  harness.agent(3).failing_tasks = {TaskKind::RepairTable};
  const OperationView operation = repair(table(7));
  EXPECT_EQ(operation.state, OperationState::Failed);
  EXPECT_EQ(operation.steps.back().kind, StepKind::UnblockWrites);
  EXPECT_EQ(std::ranges::count(operation.steps, StepKind::RewriteRows, &Step::kind), 0);
}

TEST_F(RepairTest, RefusesASystemTable) {
  const View view =
      harness.run(OperateRequest{.operation = RepairParams{{"mysql", "db"}, node(1)}});
  EXPECT_EQ(view.error.value().reason, Reason::TableNotRepairable);
}

}  // namespace data_check_test
}  // namespace skep::coordinator
