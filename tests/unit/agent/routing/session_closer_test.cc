#include "agent/routing/session_closer.h"

#include <gtest/gtest.h>

#include "common/strings.h"

namespace skep::agent::routing {
namespace session_closer_test {

using Goal = SessionCloser::Goal;

struct Busy {
  int session = 0;
  int started = 100;
  int transaction = 0;
  int query = 1;
  int age = 0;
};

class SessionCloserTest : public testing::Test {
 protected:
  /// Answers the next listing, and returns the IDs that the closer then names: "IN (0, 7)".
  std::string observe(Goal goal, const std::vector<Busy>& sessions, bool is_current = true) {
    now += 110ms;
    const auto listing = closer.next(goal, 0, now);
    if (!listing) return "nothing";
    Rows rows;
    if (is_current) rows.rows.push_back({"0", "100", "0", "1", "0"});
    for (const Busy& busy : sessions) {
      auto& row = rows.rows.emplace_back();
      for (const int cell : {busy.session, busy.started, busy.transaction, busy.query, busy.age})
        row.push_back(std::to_string(cell));
    }
    closer.on_result(rows, now);
    if (contains(listing->statements.back(), "KILL")) return "all";
    const auto closing = closer.next(goal, 0, now);
    if (!closing) return "";
    closer.on_result(Rows{}, now);
    return text_between(closing->statements.back(), " AND ID ", ")") + ")";
  }

  SessionCloser closer;
  Tick now{1h};
};

TEST_F(SessionCloserTest, AJobWithoutPausesIsClosedWhenItsNextTransactionHasBegun) {
  const Goal goal = Goal::EndLongTransactions;
  for (int i = 0; i < 5; ++i) EXPECT_EQ(observe(goal, {{7, 100, 51, 1, 900}}), "");
  EXPECT_FALSE(closer.is_done());
  EXPECT_EQ(observe(goal, {{7, 100, 52, 2, 30}}), "IN (0, 7)");
  EXPECT_TRUE(closer.is_done());
}

TEST_F(SessionCloserTest, StreamsOfShortTransactionsAreNotLong) {
  for (int i = 0; i < 4; ++i) {
    EXPECT_FALSE(closer.is_done());
    EXPECT_EQ(observe(Goal::EndLongTransactions, {{7, 100, 0, i}, {8, 100, 50 + i, i}}), "");
  }
  EXPECT_TRUE(closer.is_done());
}

TEST_F(SessionCloserTest, ALongReaderIsSparedWhenItGoesOnAndBeginsToWrite) {
  const Goal goal = Goal::EndLongTransactions;
  for (int i = 0; i < 4; ++i) observe(goal, {{7, 100, 0, 1}});
  EXPECT_EQ(observe(goal, {{7, 100, 0, 2}}), "");
  EXPECT_EQ(observe(goal, {{7, 100, 51, 3}}), "");
  EXPECT_FALSE(closer.is_done());
  EXPECT_EQ(observe(goal, {}), "IN (0, 7)");
}

TEST_F(SessionCloserTest, AnOldListOfTransactionsProvesNothing) {
  EXPECT_EQ(observe(Goal::EndLongTransactions, {}, false), "");
  EXPECT_FALSE(closer.is_done());
  EXPECT_EQ(observe(Goal::EndAllSessions, {}, false), "");
  EXPECT_FALSE(closer.is_done());
}

TEST_F(SessionCloserTest, InTheEndOnlyOpenTransactionsAreSparedAndNotForLong) {
  const Goal goal = Goal::EndAllSessions;
  EXPECT_EQ(observe(goal, {{7, 100, 51}, {8, 100, 52}}), "NOT IN (0, 7, 8)");
  for (int i = 0; i < 4; ++i)
    EXPECT_EQ(observe(goal, {{7, 100, 53}, {8, 100, 52}, {9, 100, 54}}), "NOT IN (0, 8)");
  EXPECT_FALSE(closer.is_done());
  EXPECT_EQ(observe(goal, {}), "all");
  EXPECT_TRUE(closer.is_done());
}

TEST_F(SessionCloserTest, InTheEndAStreamOfReadsIsNotSpared) {
  const Goal goal = Goal::EndAllSessions;
  observe(goal, {{7, 100, 0, 1}, {8, 100, 0, 2}, {9, 100, 0, 3}});
  EXPECT_EQ(observe(goal, {{7, 100, 0, 11}, {8, 100, 0, 2}, {9, 100, 51, 13}}), "NOT IN (0, 8, 9)");
}

}  // namespace session_closer_test
}  // namespace skep::agent::routing
