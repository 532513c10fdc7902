// Runs the real agent in a chroot. The test acts as its coordinator and as systemd.

#include <gmock/gmock.h>

#include <csignal>
#include <filesystem>

#include "tests/support/chroot_agent.h"

namespace skep::agent {
namespace {

using testing::HasSubstr;

class AgentTest : public testing::Test {
 protected:
  void SetUp() override {
    if (const std::string message = test::ChrootAgent::skip_reason(); !message.empty()) {
      GTEST_SKIP() << message;
    }
    agent.emplace(NodeId{"sw1"});
    agent->start();
    hello = agent->receive<protocol::Hello>();
    ASSERT_TRUE(hello);
  }

  std::optional<test::ChrootAgent> agent;
  std::optional<protocol::Hello> hello;
};

TEST_F(AgentTest, SendsHelloReportsReadyAndStopsCleanly) {
  EXPECT_EQ(hello->node.value, "sw1");
  EXPECT_TRUE(hello->persistent_state.cluster.empty());
  EXPECT_THAT(agent->notifications_until("READY=1"), HasSubstr("READY=1"));
  EXPECT_THAT(agent->notifications_until("WATCHDOG=1"), HasSubstr("WATCHDOG=1"));
  EXPECT_EQ(agent->stop_with(SIGTERM), 0);
  EXPECT_THAT(agent->notifications_until("STOPPING=1"), HasSubstr("STOPPING=1"));
}

TEST_F(AgentTest, PersistentStateSurvivesSigkill) {
  agent->assign(3);
  ASSERT_TRUE(agent->receive<protocol::Health>());
  while (!std::filesystem::exists(agent->paths().spec())) {
    ASSERT_TRUE(agent->receive<protocol::Health>());
  }

  agent->stop_with(SIGKILL);
  agent->start();

  hello = agent->receive<protocol::Hello>();
  ASSERT_TRUE(hello);
  EXPECT_EQ(hello->persistent_state.cluster, agent->cluster());
  EXPECT_EQ(hello->persistent_state.term, 3U);
  EXPECT_EQ(hello->persistent_state.generation, 1U);
}

TEST_F(AgentTest, IdleAgentUsesFewThreads) {
  agent->assign(1);
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(agent->receive<protocol::Health>());

  // For information only. tests/bench checks the resource usage.
  const std::string process = "/proc/" + std::to_string(agent->process());
  std::printf("%s\n", read_file(process + "/smaps_rollup")->value_or("").c_str());
  std::printf("%s\n", read_file(process + "/stat")->value_or("").c_str());
  // The event loop, seven lanes and ZeroMQ account for ten threads.
  EXPECT_LT(list_directory(process + "/task")->value().size(), 13U);
}

}  // namespace
}  // namespace skep::agent
