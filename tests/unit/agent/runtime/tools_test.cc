#include "agent/runtime/executor/tools.h"

#include <gtest/gtest.h>

namespace skep::agent::executor {
namespace tools_test {

// In the agent's session, a tool would inherit the agent's raised CPU share.
TEST(ExecutorTools, RunsAToolInANewSession) {
  const std::atomic<bool> cancel = false;
  const RunTool tool{.argv = {"sh", "-c", "[ $(cut -d' ' -f6 /proc/$$/stat) = $$ ]"}};

  const auto result = run_tool(tool, cancel, [](std::string_view) {});

  ASSERT_TRUE(result);
  EXPECT_EQ(result->status, 0);
}

}  // namespace tools_test
}  // namespace skep::agent::executor
