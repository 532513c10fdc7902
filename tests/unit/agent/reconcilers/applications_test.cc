#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "agent/reconcilers/classic/applications/reconciler.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::applications {
namespace applications_test {

/// A host with one exited container, which cannot be started.
class ApplicationsTest : public testing::Test {
 public:
  EffectResult execute(const Effect& effect) {
    if (const auto* call = std::get_if<CallDocker>(&effect)) {
      if (call->path.starts_with("/networks/")) return HttpResult{network_status, network.dump()};
      const bool lists = call->path.starts_with("/containers/json");
      return HttpResult{200, lists ? R"([{"Id": "c1"}])" : container.dump()};
    }
    if (std::holds_alternative<ReadFile>(effect)) return FileContents{attempts};
    if (const auto* file = std::get_if<ReplaceFile>(&effect)) {
      attempts = file->text;
      return Done{};
    }
    EXPECT_THAT(std::get<RunTool>(effect).argv, testing::ElementsAre("docker", "start", "c1"));
    ++starts;
    return ToolResult{.status = 1};
  }

  /// Runs a pass, which must succeed, and returns the number of starts so far.
  int run() {
    EXPECT_EQ(support::outcome_of(support::run_pass(ApplicationsReconciler(context), *this)), "");
    return starts;
  }

  Context context;
  nlohmann::json container = nlohmann::json::parse(R"({"Id": "c1", "Name": "/web",
      "HostConfig": {"RestartPolicy": {"Name": "always"}},
      "State": {"Error": "network n1 not found", "FinishedAt": "2027-01-01T09:00:00Z"}})");
  nlohmann::json network{{"Id", "n1"}, {"Name", "mariadb"}};
  int network_status = 200;
  std::optional<std::string> attempts;
  int starts = 0;
};

TEST_F(ApplicationsTest, TriesOnceForEachExit) {
  EXPECT_EQ(run(), 1);
  EXPECT_EQ(run(), 1);
  container["State"]["FinishedAt"] = "2027-01-01T10:00:00Z";
  EXPECT_EQ(run(), 2);
}

TEST_F(ApplicationsTest, WaitsForTheNetworkAndForItsNameToBeFree) {
  network_status = 404;
  EXPECT_EQ(run(), 0);
  network_status = 200;
  network["Containers"]["ep-1"]["Name"] = "web";
  EXPECT_EQ(run(), 0);
  network.erase("Containers");
  EXPECT_EQ(run(), 1);
}

TEST_F(ApplicationsTest, LeavesAStoppedContainerAlone) {
  container["State"]["Error"] = "";
  EXPECT_EQ(run(), 0);
}

TEST_F(ApplicationsTest, NeedsARestartPolicy) {
  container["HostConfig"]["RestartPolicy"]["Name"] = "no";
  EXPECT_EQ(run(), 0);
}

}  // namespace applications_test
}  // namespace skep::agent::applications
