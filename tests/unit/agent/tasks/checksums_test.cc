#include <gmock/gmock.h>

#include "agent/tasks/checksums/checksum_tables.h"
#include "agent/tasks/task_runner.h"
#include "common/job_account.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "protocol/encoding/codec.h"
#include "protocol/mariadb/replica_hold.h"

namespace skep::agent::tasks {
namespace checksums_test {

using protocol::TableChecksum;
using protocol::TableKind;
using testing::ElementsAre;
using testing::Field;

/// A member with the tables d.a and d.b, of two chunks each, and one more on the next page.
class ChecksumTaskTest : public testing::Test {
 protected:
  ChecksumTaskTest() {
    context.spec.node = NodeId("sw1");
    context.spec.task = {.id = 4,
                         .checksums = {{.members = {NodeId("sw1"), NodeId("sw2")},
                                        .slices = {{{"d", "a"}, "", 100}, {{"d", "b"}, "", 100}}}}};
  }

  Result<protocol::ChecksumResult> run() {
    ASSIGN_OR_RETURN(const Succeeded done, run_to_end());
    return done.checksums.value();
  }

  Result<Succeeded> run_to_end() {
    ChecksumTablesTask task;
    EffectResult result = Done{};
    while (true) {
      ASSIGN_OR_RETURN(
          const Step step,
          task.next({.context = context, .result = result, .elapsed = worked + rested + on_link}));
      if (const auto* done = std::get_if<Succeeded>(&step)) return *done;
      result = Done{};
      if (const auto* sleep = std::get_if<Sleep>(&step)) {
        rested += sleep->duration;
      } else {
        result = execute(std::get<RunInSession>(std::get<Execute>(step).effect));
      }
    }
  }

  /// Every result takes a second effect to arrive.
  virtual EffectResult execute(const RunInSession& effect) {
    if (effect.sql.empty()) return answer(running.extract(effect.session).mapped());
    EXPECT_TRUE(running.emplace(effect.session, effect.sql).second) << effect.sql;
    if (contains(effect.sql, "information_schema.COLUMNS")) {
      EXPECT_THAT(effect.grants, ElementsAre(kDescribeTables));
    }
    if (contains(effect.sql, "`d`.")) {
      EXPECT_THAT(effect.grants, ElementsAre(testing::StartsWith("SELECT")));
    }
    return Done{};
  }

  EffectResult answer(const std::string& sql) {
    if (contains(sql, "SELECT @signal")) return Rows{{{"signal"}}};
    if (sql.starts_with("TRUNCATE TABLE")) ++barriers;
    if (contains(sql, "CONSISTENT SNAPSHOT")) return aligned ? Rows{{{"42"}}} : Rows{};
    if (contains(sql, "COUNT(*) OVER")) return list_window(sql);
    const std::string table = text_between(sql, "TABLE_NAME = '", "'");
    if (contains(sql, "information_schema.COLUMNS"))
      return Rows{{{table == view ? "view" : "table", "d", table, "InnoDB", "", "5"}}};
    if (contains(sql, "`d`.`" + unreadable + "`")) return Error{Code::Unavailable, "1412"};
    if (sql == protocol::kReleaseTables && snapshot_ended) return Error{Code::Unavailable, "1305"};
    if (!contains(sql, "MD5")) return Rows{};
    worked += 300ms;
    return Rows{{{++chunks % 2 == 0 ? "" : "x39", "10", "7"}}};
  }

  /// The tables are named 0 to 9999.
  Rows list_window(const std::string& sql) {
    const int first = parse_integer<int>(text_between(sql, "TABLE_NAME > '", "'")).value_or(-1) + 1;
    const int end = std::min(first + *parse_integer<int>(text_between(sql, "() - ", "\n")), 10'000);
    Rows result{{{"99"}}};
    for (int i = first; i < end; ++i, ++opened_tables) {
      if (i % one_table_in == 0) result.rows.push_back({"d", std::to_string(i)});
    }
    result.rows.push_back({"d", std::to_string(end - 1), std::to_string(10'000 - end)});
    return result;
  }

  Context context;
  int one_table_in = 1;
  int opened_tables = 0;
  std::map<std::string, std::string> running;
  bool aligned = true;
  bool snapshot_ended = false;
  std::string view = "none";
  std::string unreadable = "none";
  int barriers = 0;
  int chunks = 0;
  Duration worked{0};
  Duration rested{0};
  Duration on_link{0};
};

TEST_F(ChecksumTaskTest, SumsTheChunksAndRestsHalfOfTheTime) {
  const auto result = run().value();
  EXPECT_EQ(result.seqno, 42);
  const auto is_summed =
      testing::AllOf(Field(&TableChecksum::rows, 20), Field(&TableChecksum::checksum, 14));
  EXPECT_THAT(result.tables, ElementsAre(is_summed, is_summed));
  EXPECT_EQ(rested, worked);
}

TEST_F(ChecksumTaskTest, ThePageEndsWithASliceThatEndsBeforeItsTable) {
  context.spec.task->checksums->slices[0].rows = 10;
  context.spec.task->checksums->rest = 39;
  EXPECT_THAT(run()->tables, ElementsAre(Field(&TableChecksum::end, "x39")));
  EXPECT_EQ(rested, 39 * worked);
}

TEST_F(ChecksumTaskTest, ListsTablesWithoutABarrier) {
  context.spec.task->checksums->slices.clear();
  const auto result = run().value();
  EXPECT_THAT(result.listed, testing::SizeIs(100));
  EXPECT_EQ(result.unlisted, 9'900U);
  EXPECT_EQ(opened_tables, 100);
  EXPECT_EQ(result.listed_at, 99);
  EXPECT_EQ(barriers, 0);
}

TEST_F(ChecksumTaskTest, ListsOnUntilThePageIsFullOrTheTablesEnd) {
  context.spec.task->checksums->slices.clear();
  one_table_in = 2;
  EXPECT_EQ(run()->listed.back().table, "198");
  EXPECT_EQ(std::exchange(opened_tables, 0), 300);
  one_table_in = 9'999;
  const auto result = run().value();
  EXPECT_THAT(result.listed, testing::SizeIs(2));
  EXPECT_EQ(result.unlisted, 0U);
  EXPECT_EQ(opened_tables, 10'000);
}

TEST_F(ChecksumTaskTest, OnlyTheFirstMemberRunsTheBarrier) {
  context.spec.node = NodeId("sw2");
  EXPECT_TRUE(run());
  EXPECT_EQ(barriers, 0);
  context.spec.node = NodeId("sw1");
  running.clear();
  EXPECT_TRUE(run());
  EXPECT_EQ(barriers, 1);
}

TEST_F(ChecksumTaskTest, ReadsNothingIfItHasMissedTheBarrier) {
  aligned = false;
  EXPECT_FALSE(run());
  EXPECT_EQ(chunks, 0);
}

TEST_F(ChecksumTaskTest, ReadsNeitherAViewNorOutsideItsSnapshot) {
  unreadable = "a";
  view = "b";
  EXPECT_THAT(run()->tables, ElementsAre(Field(&TableChecksum::kind, TableKind::Unreadable),
                                         Field(&TableChecksum::kind, TableKind::View)));
  running.clear();
  view = "none";
  snapshot_ended = true;
  EXPECT_THAT(run()->tables, testing::SizeIs(1));
  EXPECT_EQ(chunks, 0);
}

/// The member follows a source that is 100 ms away, and whose snapshot ends at offset 500.
class SourceChecksumTest : public ChecksumTaskTest {
 protected:
  SourceChecksumTest() {
    context.spec.peers = {{.node = context.spec.node, .private_address = "10.0.1.1"}};
    context.spec.endpoint.monitor.authorities = "the client CA";
    context.spec.site = protocol::SiteSpec{.number = 1, .paired = {protocol::PairedSite{}}};
    context.spec.task->checksums->source_reader = context.spec.node;
  }

  EffectResult execute(const RunInSession& effect) override {
    for (const char* step : {"KILL CONNECTION", "Binlog", "UNTIL MASTER_LOG", "MD5"}) {
      if (contains(effect.sql, step) && !contains(steps, step)) steps.emplace_back(step);
    }
    if (effect.sql.starts_with("TRUNCATE")) steps.emplace_back("TRUNCATE");
    if (effect.remote) return ask_source(effect);
    if (effect.session != "holder") return ChecksumTaskTest::execute(effect);
    if (effect.sql.starts_with("STOP SLAVE")) steps.emplace_back("pause");
    if (contains(effect.sql, "MASTER_LOG_POS = 500")) offset = reached_offset;
    if (contains(effect.sql, "RELEASE_LOCK")) {
      steps.emplace_back("release");
      offset += applied_in_hold;
    }
    namespace column = protocol::replica_hold::column;
    std::vector<std::string> status(60, "Yes");
    status[0] = protocol::replica_hold::kConnection;
    status[column::kSourceHost] = "10.0.0.2";
    status[column::kAppliedFile] = "mysql-bin.000002";
    status[column::kAppliedOffset] = std::to_string(offset);
    status[column::kUntil] = until;
    return Rows{{status}};
  }

  EffectResult ask_source(const RunInSession& effect) {
    EXPECT_EQ(effect.remote->address, "10.0.0.2");
    EXPECT_EQ(effect.remote->authorities, "the client CA");
    EXPECT_EQ(effect.remote->user, contains(effect.sql, "information_schema")
                                       ? "skep_site_1_lister"
                                       : "skep_site_1_reader");
    if (!is_linked) return Error{Code::TimedOut, "no answer"};
    on_link += 100ms;
    if (!contains(effect.sql, "Binlog")) return answer(effect.sql);
    return Rows{
        {{"Binlog_snapshot_file", "mysql-bin.000002"}, {"Binlog_snapshot_position", "500"}}};
  }

  std::vector<std::string> steps;  // In the order of their first statements.
  bool is_linked = true;
  std::string until = "None";
  int offset = 400;
  int reached_offset = 500;
  int applied_in_hold = 0;
};

TEST_F(SourceChecksumTest, HoldsTheReplicaOnlyForTheSnapshotsAndRestsOnlyForWork) {
  const Succeeded done = run_to_end().value();
  EXPECT_THAT(steps, ElementsAre("KILL CONNECTION", "pause", "Binlog", "UNTIL MASTER_LOG",
                                 "TRUNCATE", "release", "MD5"));
  EXPECT_THAT(done.checksums.value().tables, testing::SizeIs(2));
  EXPECT_EQ(done.source_checksums.value().tables, done.checksums->tables);
  EXPECT_EQ(rested, worked);
}

TEST_F(SourceChecksumTest, ReadsNothingUnlessTheReplicaWasAtThePositionThroughout) {
  reached_offset = 450;
  EXPECT_EQ(run().error().reason, Reason::SourceNotCompared);
  EXPECT_EQ(barriers, 0);
  running.clear();
  reached_offset = 500;
  applied_in_hold = 1;
  EXPECT_EQ(run().error().reason, Reason::SourceNotCompared);
  EXPECT_EQ(chunks, 0);
}

TEST_F(SourceChecksumTest, PausesNeitherWithoutALinkNorAReplicaThatIsToStop) {
  is_linked = false;
  EXPECT_EQ(run().error().reason, Reason::SourceNotCompared);
  is_linked = true;
  until = "Gtid";
  EXPECT_EQ(run().error().reason, Reason::SourceNotCompared);
  EXPECT_THAT(steps, testing::IsEmpty());
}

TEST_F(SourceChecksumTest, ListsBothSitesWithoutAHold) {
  context.spec.task->checksums->slices.clear();
  const Succeeded done = run_to_end().value();
  EXPECT_THAT(done.checksums.value().listed, testing::SizeIs(100));
  EXPECT_THAT(done.source_checksums.value().listed, testing::SizeIs(100));
  EXPECT_THAT(steps, testing::IsEmpty());
}

TEST(ChecksumResultTest, APageWithTheWorstNamesFitsIntoASampleAndIntoTheRecord) {
  const std::string name(64, '\1');
  protocol::TaskStatus status{.checksums = protocol::ChecksumResult{}};
  status.checksums->tables.assign(protocol::kTablesPerPage,
                                  {.name = {name, name}, .error = std::string(150, '\1')});
  EXPECT_LT(write_task_record({.status = status}).text.size(), ReadFile{}.max_size.count);
  protocol::Health health{.task = status, .catalog = protocol::Catalog{}};
  for (std::size_t i = 0; i < protocol::kMaxCatalogObjects; ++i)
    health.catalog->schemas.objects[name + name + std::to_string(i)] = i;
  health.catalog->accounts = health.catalog->schemas;
  EXPECT_TRUE(protocol::decode(protocol::encode(1, health)));
}

TEST(ChecksumSqlTest, EveryReadHasAnIndexHintThatAViewWouldReject) {
  EXPECT_THAT(protocol::checksum_chunk_sql({"d", "t"}, {}, true, 10),
              testing::EndsWith(" FROM `d`.`t` USE INDEX ();\n"));
  EXPECT_THAT(
      protocol::checksum_chunk_sql({"d", "t"}, {.columns = {{"a", "int"}}, .key = {"a"}}, true, 10),
      testing::Not(testing::ContainsRegex("`t` [^F]")));
}

TEST(ChecksumSqlTest, AStartThatIsNoKeyIsIgnored) {
  const protocol::Table table{.columns = {{"a", "varbinary"}}, .key = {"a"}};
  const auto source = [&](const char* start) {
    return protocol::select_chunk({"d", "t"}, table, true, 10, start).source;
  };
  EXPECT_THAT(source("x3132"), testing::HasSubstr("`a` > _binary X'3132'"));
  for (const char* start : {"x31' OR '", "x31,x32", "31"}) EXPECT_EQ(source(start), source(""));
}

TEST(ChecksumSqlTest, TheChunkKeyEndsAtAColumnThatCannotDelimitChunks) {
  const auto tables = protocol::parse_tables({{"table", "d", "t", "InnoDB", "", "5"},
                                              {"column", "d", "t", "a", "int", ""},
                                              {"column", "d", "t", "b", "enum", ""},
                                              {"column", "d", "t", "c", "int", ""},
                                              {"column", "d", "view", "a", "int", ""},
                                              {"key", "d", "t", "a", "1", ""},
                                              {"key", "d", "t", "b", "2", ""},
                                              {"key", "d", "t", "c", "3", ""}});
  ASSERT_EQ(tables.size(), 1U);
  EXPECT_THAT(tables.begin()->second.key, ElementsAre("a"));
}

}  // namespace checksums_test
}  // namespace skep::agent::tasks
