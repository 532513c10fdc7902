#include "agent/tasks/drain.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/effects/results.h"
#include "common/strings.h"
#include "tests/fakes/fake_proxy.h"

namespace skep::agent::tasks {
namespace drain_test {

class DrainTest : public testing::Test {
 protected:
  DrainTest() { context.spec.task.emplace(); }

  /// Runs the task to its end, and returns how long it took.
  Duration drain() {
    DrainTask task;
    EffectResult result = Done{};
    for (Duration elapsed{0}; elapsed < 1h;) {
      const Step step =
          task.next({.context = context, .result = result, .elapsed = elapsed}).value();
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
    if (elapsed >= 6s) proxy.state().reader.servers.clear();
    if (sql == nullptr) return proxy.handle(std::get<CallProxy>(effect));
    last_query = sql->statements.back();
    if (contains(last_query, "KILL") && elapsed >= idle_at) disconnected_at = elapsed;
    if (sql_failure) return *sql_failure;
    const std::vector<std::string> row{elapsed < disconnected_at ? "2" : "0", "41"};
    return Rows{{row}};
  }

  Context context;
  fakes::FakeProxy proxy;
  Duration disconnected_at = 0s;
  Duration idle_at = 1h;  // When the clients are between transactions.
  std::optional<Error> sql_failure;
  std::string last_query;
};

TEST_F(DrainTest, WaitsForConnectionsThroughTheProxyToOtherMembers) {
  proxy.start("", {});
  EXPECT_EQ(drain(), 0s);
  proxy.state().reader.servers = {{.node = NodeId("sw2"), .connections = 1}};
  context.spec.task->keeps_proxy = true;
  EXPECT_EQ(drain(), 0s);
  context.spec.task->keeps_proxy = false;
  EXPECT_EQ(drain(), 6s);
}

TEST_F(DrainTest, WaitsOnlyForExistingConnections) {
  disconnected_at = 4s;
  EXPECT_EQ(drain(), 4s);
  EXPECT_THAT(last_query, testing::EndsWith("ID <= 41"));
}

TEST_F(DrainTest, ClosesTheRemainingConnectionsBetweenTransactions) {
  for (const Duration idle : {Duration{0}, Duration{37s}}) {
    disconnected_at = 1h;
    idle_at = idle;
    EXPECT_EQ(drain(), std::max<Duration>(idle, 30s));
  }
}

TEST_F(DrainTest, GivesUpAtTheTimeout) {
  disconnected_at = 1h;
  EXPECT_EQ(drain(), 45s);
  context.spec.endpoint.drain_timeout = 5s;
  EXPECT_EQ(drain(), 20s);
}

TEST_F(DrainTest, WaitsForAFullMemberButNotForAStoppedOne) {
  sql_failure = sql_error(1040, "Too many connections");
  EXPECT_EQ(drain(), 45s);
  sql_failure = Error{Code::NotFound, "no socket"};
  EXPECT_EQ(drain(), 0s);
}

}  // namespace drain_test
}  // namespace skep::agent::tasks
