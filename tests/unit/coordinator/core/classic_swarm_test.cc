// The coordinator with `swarm: classic`, where no node ever reports a role in swarm mode.

#include <gmock/gmock.h>

#include "common/reasons/operations.h"
#include "coordinator/model/view/status_summary.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace classic_swarm_test {

class ClassicSwarmTest : public testing::Test {
 protected:
  void SetUp() override {
    harness.config().swarm = protocol::SwarmKind::Classic;
    harness.cluster.reports_roles = true;
    ASSERT_TRUE(is_fully_serving(harness.up()));
  }
  /// Returns the reason for which the operation failed, or nullopt if it succeeded.
  std::optional<ReasonCode> operate(OperationParams params) {
    const View view = harness.run(OperateRequest{.operation = std::move(params)});
    if (view.error) return view.error->reason;
    EXPECT_EQ(view.operations.back().state, OperationState::Succeeded);
    return std::nullopt;
  }

  BringUp harness;
};

TEST_F(ClassicSwarmTest, CreatesOneNetworkAndDoesNotInitializeSwarmMode) {
  EXPECT_THAT(harness.ledger().intents(IntentKind::SwarmInit), testing::IsEmpty());
  EXPECT_EQ(harness.cluster.networks_created, 1);
  EXPECT_EQ(harness.ledger().get(fact::kSwarmKind), protocol::SwarmKind::Classic);
}

TEST_F(ClassicSwarmTest, EachIncarnationHasItsOwnId) {
  const std::string first = harness.agent(1).spec()->swarm.cluster;
  ASSERT_TRUE(harness.down().down);
  ASSERT_TRUE(is_fully_serving(harness.up()));
  EXPECT_NE(harness.agent(1).spec()->swarm.cluster, first);
}

TEST_F(ClassicSwarmTest, RestartsAndReplacementsNeedOnlyTheQuorumOfConsul) {
  EXPECT_EQ(operate(RestartParams{}), std::nullopt);
  EXPECT_EQ(operate(ReplaceParams{.nodes = {node(2)}}), std::nullopt);
}

TEST_F(ClassicSwarmTest, HasNoSwarmCredentialsToRotate) {
  EXPECT_EQ(operate(RotateParams{RotationScope::Swarm}), Reason::NothingToRotate);
}

}  // namespace classic_swarm_test
}  // namespace skep::coordinator
