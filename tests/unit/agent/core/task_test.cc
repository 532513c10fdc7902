#include <gtest/gtest.h>

#include "tests/unit/agent/core/scripted_node.h"

namespace skep::agent {
namespace task_test {

TEST(CoreTaskTest, RepairsWaitForAnUpdateWhoseResultIsSentAtOnce) {
  ScriptedNode node;
  node.start();
  node.connect();
  protocol::Assign assign = node.make_assign(1, protocol::Stage::Serving);
  assign.spec.galera.stopped = true;
  node.assign(assign);

  node.held = "upgrade";
  ++assign.generation;
  assign.spec.task = {.id = 7, .kind = protocol::TaskKind::UpdatePackages};
  node.assign(assign);
  node.states["engine"] = "died";
  node.on(UnitEvent{"docker.service", "inactive"});
  node.advance(5s);
  EXPECT_EQ(node.states["engine"], "died");
  EXPECT_GT(node.core().due().value(), node.now()) << "the agent must not spin";
  EXPECT_EQ(node.all<protocol::Health>().back().task.value().state, protocol::TaskState::Running);

  node.release();
  EXPECT_EQ(node.all<protocol::Health>().back().task.value().state, protocol::TaskState::Succeeded);
  EXPECT_EQ(node.states["engine"], "ready");
}

}  // namespace task_test
}  // namespace skep::agent
