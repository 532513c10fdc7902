#include <gmock/gmock.h>

#include "common/reasons/policy.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/view/status_summary.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace arbitrator_test {

/// The arbitrator is sw1, which would otherwise bootstrap first and stop last.
class ArbitratorTest : public testing::Test {
 protected:
  static Config two_plus_one() {
    Config config = three_nodes();
    config.nodes[0].role = NodeRole::Arbitrator;
    return config;
  }
  void SetUp() override {
    harness.cluster.views_saved = false;
    ASSERT_TRUE(is_fully_serving(harness.up()));
  }
  bool runs(int number) { return harness.agent(number).database.running; }

  BringUp harness{two_plus_one()};
};

TEST_F(ArbitratorTest, StopsBeforeTheDataMembers) {
  harness.on_step = [&](Duration) { EXPECT_TRUE(!runs(1) || (runs(2) && runs(3))); };
  EXPECT_TRUE(harness.down().down);
  harness.on_step = [](Duration) {};
  EXPECT_TRUE(is_fully_serving(harness.up()));
}

TEST_F(ArbitratorTest, DoesNotServeWithoutADataMember) {
  for (const int number : {2, 3}) harness.power_off(number);
  const View view = harness.observe();
  EXPECT_FALSE(view.serving);
  EXPECT_EQ(serving_count(view), 0U);
}

TEST_F(ArbitratorTest, SurvivorIsStoppedBeforeTheBootstrap) {
  for (const int number : {2, 3}) harness.power_off(number);
  bool stopped = false;
  harness.on_step = [&](Duration) {
    stopped = stopped || !runs(1);
    EXPECT_TRUE(stopped || harness.cluster.bootstraps.size() == 1);
  };
  EXPECT_TRUE(is_fully_serving(harness.up()));
  EXPECT_EQ(harness.cluster.bootstraps.size(), 2U);
}

TEST_F(ArbitratorTest, EditedRoleIsRefusedAndIgnored) {
  EXPECT_TRUE(check_roles_unchanged(resolve_roster(two_plus_one(), harness.ledger().facts())));
  const Config roster = resolve_roster(three_nodes(), harness.ledger().facts());
  EXPECT_EQ(roster.nodes[0].role, NodeRole::Arbitrator);
  EXPECT_FALSE(check_roles_unchanged(roster));
}

TEST_F(ArbitratorTest, RecoveryNeedsADataNode) {
  for (const int number : {2, 3}) harness.power_off(number);
  const View view = harness.run(RecoverRequest{.missing = {node(2), node(3)}});
  ASSERT_TRUE(view.error);
  EXPECT_EQ(view.error->reason, Reason::AllNodesMissing);
}

}  // namespace arbitrator_test
}  // namespace skep::coordinator
