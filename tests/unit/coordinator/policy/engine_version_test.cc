#include "coordinator/policy/spec/engine_version.h"

#include <gtest/gtest.h>

namespace skep::coordinator {
namespace engine_version_test {

class EngineVersionTest : public testing::Test {
 protected:
  EngineVersionTest() { fleet.nodes.resize(3); }

  void report(std::size_t index, const std::string& os, const std::string& os_version,
              const std::string& docker) {
    NodeState& reporter = fleet.nodes[index];
    reporter.hello = protocol::Hello{.facts = {.os_id = os, .os_version = os_version}};
    reporter.reconcilers["packages"].report.findings.packages.engine_version = docker;
    while (const auto decision = pin_engine_version({config, request, state, fleet, {}}))
      state.apply(decision->entries.front());
  }
  std::string pinned(const std::string& system) const {
    return state.get(fact::kEngineVersion.of(system));
  }

  Config config;
  Request request;
  ClusterState state;
  Fleet fleet;
};

TEST_F(EngineVersionTest, PinsTheFirstVersionOfEachSystem) {
  report(0, "rocky", "9.4", "27.5.1");
  report(1, "almalinux", "9.6", "28.0.0");
  report(2, "debian", "13", "26.1.5");
  EXPECT_EQ(pinned("el9"), "27.5.1");
  EXPECT_EQ(pinned("debian13"), "26.1.5");
}

TEST_F(EngineVersionTest, FollowsOnceAllNodesHaveChanged) {
  report(0, "rocky", "9.4", "27.5.1");
  for (std::size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(pinned("el9"), "27.5.1");
    report(i, "rocky", "9.4", "28.0.0");
  }
  EXPECT_EQ(pinned("el9"), "28.0.0");
}

}  // namespace engine_version_test

}  // namespace skep::coordinator
