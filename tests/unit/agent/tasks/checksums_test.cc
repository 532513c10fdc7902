#include <gmock/gmock.h>

#include "agent/tasks/checksums/checksum_tables.h"
#include "agent/tasks/task_runner.h"
#include "common/job_account.h"
#include "common/strings.h"
#include "protocol/encoding/codec.h"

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
    ChecksumTablesTask task;
    EffectResult result = Done{};
    while (true) {
      ASSIGN_OR_RETURN(
          const Step step,
          task.next({.context = context, .result = result, .elapsed = worked + rested}));
      if (const auto* done = std::get_if<Succeeded>(&step)) return done->checksums.value();
      result = Done{};
      if (const auto* sleep = std::get_if<Sleep>(&step)) {
        rested += sleep->duration;
      } else {
        result = execute(std::get<RunInSession>(std::get<Execute>(step).effect));
      }
    }
  }

  /// Every result takes a second effect to arrive.
  EffectResult execute(const RunInSession& effect) {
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
