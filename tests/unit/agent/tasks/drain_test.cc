#include "agent/tasks/drain.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/effects/results.h"

namespace skep::agent::tasks {
namespace drain_test {

class DrainTest : public testing::Test {
 protected:
  /// Runs the task to its end, and returns how long it took.
  Duration drain() {
    DrainTask task;
    EffectResult result = Done{};
    for (Duration elapsed{0}; elapsed < 1h;) {
      const Step step = task.next({.context = {}, .result = result, .elapsed = elapsed}).value();
      if (std::holds_alternative<Succeeded>(step)) return elapsed;
      if (const auto* sleep = std::get_if<Sleep>(&step)) {
        elapsed += sleep->duration;
        result = Done{};
      } else {
        result = execute(std::get<Execute>(step).effect, elapsed);
      }
    }
    return 1h;
  }

  EffectResult execute(const Effect& effect, Duration elapsed) {
    const auto* sql = std::get_if<RunSql>(&effect);
    if (sql == nullptr) return HttpResult{.status = elapsed < deregistered_at ? 200 : 404};
    last_query = sql->statements.back();
    if (sql_failure) return *sql_failure;
    const std::vector<std::string> row{elapsed < disconnected_at ? "2" : "0", "41"};
    return Rows{{row}};
  }

  Duration deregistered_at = 1s;
  Duration disconnected_at = 0s;
  std::optional<Error> sql_failure;
  std::string last_query;
};

TEST_F(DrainTest, WaitsForDeregistrationButNotForever) {
  EXPECT_EQ(drain(), 1s);
  deregistered_at = 1h;
  EXPECT_EQ(drain(), 10s);
}

TEST_F(DrainTest, WaitsOnlyForExistingConnections) {
  disconnected_at = 4s;
  EXPECT_EQ(drain(), 4s);
  EXPECT_THAT(last_query, testing::EndsWith("ID <= 41"));
}

TEST_F(DrainTest, GivesUpAfterThirtySeconds) {
  disconnected_at = 1h;
  EXPECT_EQ(drain(), 31s);
}

TEST_F(DrainTest, WaitsForAFullMemberButNotForAStoppedOne) {
  sql_failure = sql_error(1040, "Too many connections");
  EXPECT_EQ(drain(), 31s);
  sql_failure = Error{Code::NotFound, "no socket"};
  EXPECT_EQ(drain(), 1s);
}

}  // namespace drain_test
}  // namespace skep::agent::tasks
