#include "agent/workload/digests.h"

#include <gmock/gmock.h>

namespace skep::agent::workload {
namespace digests_test {

using protocol::QueryDigest;
using testing::ElementsAre;

std::vector<std::string> row(const std::string& id, int calls, const std::string& text = "DO ? ") {
  return {id, "shop", text, std::to_string(calls), std::to_string(10 * calls), "0"};
}

class DigestsTest : public testing::Test {
 protected:
  const std::vector<QueryDigest>& read(std::vector<std::vector<std::string>> rows) {
    history.add(Rows{std::move(rows)}, now += 10s);
    return history.summary().value().digests;
  }

  DigestHistory history;
  Tick now{1h};
};

TEST_F(DigestsTest, HasNoSummaryWhileThePerformanceSchemaIsOff) {
  history.add({}, now);
  EXPECT_FALSE(history.summary());
}

TEST_F(DigestsTest, CountsOnlyTheGrowthOfTheLastFiveMinutes) {
  EXPECT_THAT(read({row("a", 1'000)}), testing::IsEmpty());
  EXPECT_THAT(read({row("a", 1'003), row("b", 5)}),
              ElementsAre(QueryDigest{"b", "shop", "DO ?", 5, 50, 0},
                          QueryDigest{"a", "shop", "DO ?", 3, 30, 0}));
  for (int i = 0; i < 29; ++i) read({row("b", 5)});
  EXPECT_EQ(history.summary()->total_time_us, 80U);
  EXPECT_THAT(read({row("a", 1'004)}), ElementsAre(QueryDigest{"a", "shop", "DO ?", 1, 10, 0}));
  EXPECT_EQ(history.summary()->period, 300s);
}

TEST_F(DigestsTest, CountsTheCallsOfTheLatestIntervalSeparately) {
  read({row("a", 1'000)});
  read({row("a", 1'500)});
  read({row("a", 1'503), row("b", 5)});
  EXPECT_EQ(history.summary()->recent_calls, 8U);
  EXPECT_EQ(history.summary()->recent_period, 10s);
}

TEST_F(DigestsTest, RedactsAnOpenPreparedStatementAndDoesNotCountItTwice) {
  read({row("prepared", 0)});
  const auto digests = read({row("prepared", 9), row("prepared-1", 7, "DO ?, 'secret'")});
  EXPECT_THAT(digests, ElementsAre(QueryDigest{"prepared-1", "shop", "DO ?, ?", 7, 70, 0},
                                   QueryDigest{"prepared", "shop", "DO ?", 2, 20, 0}));
}

TEST_F(DigestsTest, EmptiesAFullTableAndThenCountsFromZero) {
  read({row("a", 100)});
  read({row("a", 101), row("other", 4)});
  EXPECT_THAT(history.next_statements().back(), testing::StartsWith("TRUNCATE"));
  history.add({}, now);
  EXPECT_FALSE(history.must_reset());
  EXPECT_EQ(read({row("a", 6)}).at(0).calls, 7U);
}

TEST_F(DigestsTest, KeepsTheEndOfALongStatementAndTheTopOfEachRanking) {
  read({row("a", 0)});
  std::vector<std::vector<std::string>> rows;
  for (int i = 0; i < 100; ++i) rows.push_back(row(std::to_string(i), 100 + i));
  rows.push_back({"scan", "", "SELECT " + std::string(900, 'c') + " FROM t", "1", "1", "99999"});
  const auto digests = read(rows);
  EXPECT_EQ(digests.size(), protocol::kRankedDigests + 1);
  EXPECT_THAT(digests.back().text, testing::EndsWith("ccc ... FROM t"));
}

TEST_F(DigestsTest, KeepsOnlyTheTotalTimeOfCheapStatements) {
  read({row("a", 0)});
  std::vector<std::vector<std::string>> rows{row("a", 1)};
  for (int i = 0; i < 1'000; ++i) rows.push_back(row(std::to_string(i), 2));
  read(rows);
  EXPECT_EQ(history.summary()->total_time_us, 20'010U);
  EXPECT_EQ(read({row("a", 501)}).at(0).calls, 500U);
}

}  // namespace digests_test
}  // namespace skep::agent::workload
