// Tests `skep rebuild` with fake agents. The simulator interrupts it at every write to the ledger.

#include <gmock/gmock.h>

#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/keyring.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace rebuild_test {

class RebuildTest : public testing::Test {
 protected:
  RebuildTest() { uuid = harness.up().state_uuid; }

  void expect_refused(ReasonCode reason) {
    const View view = harness.run(request);
    ASSERT_TRUE(view.error);
    EXPECT_EQ(view.error->reason, reason);
    EXPECT_FALSE(harness.ledger().has(fact::kDown));
    EXPECT_FALSE(view.rebuild.unfinished);
  }

  void expect_rebuilt_once(const View& view) {
    ASSERT_FALSE(view.error) << view.error->message;
    EXPECT_TRUE(view.serving);
    EXPECT_EQ(view.state_uuid, uuid);
    EXPECT_FALSE(view.rebuild.unfinished);
    EXPECT_EQ(harness.ledger().get(fact::kIncarnation), 2U);
  }

  BringUp harness;
  const Request request = UpRequest{.rebuild = true, .token = "first"};
  std::string uuid;
};

TEST_F(RebuildTest, RepeatedRequestDoesNotRebuildAgain) {
  expect_rebuilt_once(harness.run(request));
  expect_rebuilt_once(harness.run(request));
}

TEST_F(RebuildTest, StartsAStoppedCluster) {
  harness.down();
  expect_rebuilt_once(harness.run(request));
}

TEST_F(RebuildTest, UpFinishesItButMonitoringLeavesItAlone) {
  ASSERT_TRUE(harness.ledger().put(
      {{fact::kDown, DownState::InProgress}, {fact::kErasure, 9U}, {fact::kRebuilding, true}}));
  EXPECT_TRUE(harness.run(WatchRequest{}, Duration(30'000)).rebuild.erasing);
  expect_rebuilt_once(harness.up());
}

TEST_F(RebuildTest, RefusedWhileANodeIsPaused) {
  harness.run(PauseRequest{.nodes = {node(2)}});
  expect_refused(Reason::NodePaused);
}

TEST_F(RebuildTest, RefusedIfTheListOfNodesHasChanged) {
  harness.config().nodes.pop_back();
  expect_refused(Reason::NodeListChanged);
}

TEST_F(RebuildTest, RefusedDuringARotation) {
  ASSERT_TRUE(harness.ledger().put(
      {set_credential_state(Credential::GossipKey, {2, RotationPhase::Distribute})}));
  expect_refused(Reason::RotationUnfinished);
}

TEST_F(RebuildTest, NeedsEveryNodeOnline) {
  EXPECT_FALSE(harness.observe().rebuild.refusal);
  harness.power_off(3);
  const View view = harness.observe();
  ASSERT_TRUE(view.rebuild.refusal);
  EXPECT_EQ(view.rebuild.refusal->reason, Reason::NodeUnreachable);
}

}  // namespace rebuild_test
}  // namespace skep::coordinator
