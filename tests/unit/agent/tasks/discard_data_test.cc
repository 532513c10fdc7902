#include "agent/tasks/discard_data.h"

#include <gmock/gmock.h>

#include "common/strings.h"
#include "tests/fakes/cluster_host.h"

namespace skep::agent::tasks {
namespace discard_data_test {

/// Returns the commands that the task runs, one on each line, or its error.
std::string commands(const std::string& copy, const std::vector<std::string>& volume) {
  Context context = support::context_of(0);
  context.spec.task = {.kind = protocol::TaskKind::DiscardData, .copy = copy};
  DiscardDataTask task(*context.spec.task);
  std::string text;
  for (EffectResult result = Done{};;) {
    const auto step = task.next({context, result});
    if (!step) return step.error().message;
    if (!std::holds_alternative<Execute>(*step)) return text;
    const Effect& effect = std::get<Execute>(*step).effect;
    result = DirectoryListing{volume};
    if (const auto* tool = std::get_if<RunTool>(&effect)) {
      text += tool->argv[0] + " " + tool->argv[tool->argv[0] == "mv" ? 2 : 3] + "\n";
      result = ToolResult{};
    }
  }
}

TEST(DiscardDataTest, RenamesBeforeItDeletes) {
  EXPECT_EQ(commands("", {"control", "data"}),
            "rm /opt/mysql/discarded\nmv /opt/mysql/data\nrm /opt/mysql/discarded\n");
}

TEST(DiscardDataTest, TouchesOnlyTheNamedCopy) {
  const std::vector<std::string> volume{"control", "data", "replaced.3", "replaced.4"};
  EXPECT_THAT(commands("replaced.4", volume), testing::HasSubstr("mv /opt/mysql/replaced.4"));
  EXPECT_THAT(commands("replaced.5", volume), testing::Not(testing::HasSubstr("mv")));
}

TEST(DiscardDataTest, NeedsTheVolumeAndAStoppedMember) {
  EXPECT_EQ(commands("", {"data"}), "/opt/mysql is not mounted");
  EXPECT_TRUE(DiscardDataTask({}).is_exclusive());
}

}  // namespace discard_data_test
}  // namespace skep::agent::tasks
