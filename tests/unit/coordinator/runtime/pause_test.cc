// Tests `skep pause` and `skep resume` through the core, with fake agents.

#include "coordinator/policy/maintenance/pause.h"

#include <gmock/gmock.h>

#include <algorithm>

#include "common/reasons/health.h"
#include "coordinator/render/changes/summary.h"
#include "coordinator/render/status/status.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace pause_test {

using protocol::Stage;
using testing::HasSubstr;

class PauseTest : public testing::Test {
 protected:
  PauseTest() { harness.up(); }

  View pause(std::vector<NodeId> nodes) {
    return harness.run(PauseRequest{.nodes = std::move(nodes)});
  }
  View resume(std::vector<NodeId> nodes) {
    return harness.run(UpRequest{.resume = std::move(nodes)});
  }
  static std::string failure(const View& view) {
    if (!view.error) return "";
    EXPECT_NE(view.error->reason, Reason::None) << view.error->message;
    return view.error->message;
  }
  static Severity severity(const View& view, ReasonCode reason) {
    const auto at = std::ranges::find(view.verdict.conditions, reason, &ActiveCondition::reason);
    return at == view.verdict.conditions.end() ? Severity::Ok : at->severity;
  }
  void stop_database(int number) {
    harness.agent(number).database.running = harness.agent(number).database.primary = false;
  }

  BringUp harness;
};

TEST_F(PauseTest, LeavesPausedNodeAloneUntilResumed) {
  const View paused = pause({node(2)});
  EXPECT_EQ(failure(paused), "");
  EXPECT_EQ(paused.nodes[1].condition, NodeCondition::Paused);
  EXPECT_TRUE(is_fully_serving(paused));
  EXPECT_EQ(describe_cluster(paused), "is serving, 1 node paused");

  stop_database(2);
  const View up = harness.up();
  EXPECT_EQ(failure(up), "");
  EXPECT_TRUE(has_reached_target(up));
  EXPECT_FALSE(harness.agent(2).database.running);

  const View resumed = resume({node(2)});
  EXPECT_EQ(failure(resumed), "");
  EXPECT_TRUE(harness.agent(2).database.primary);
  EXPECT_EQ(resumed.nodes[1].condition, NodeCondition::None);
}

TEST_F(PauseTest, DoesNotStartPausedMachine) {
  pause({node(3)});
  harness.power_off(3);
  harness.advance(Duration(20'000));
  EXPECT_EQ(failure(harness.up()), "");
  EXPECT_FALSE(harness.agent(3).is_on());
  EXPECT_EQ(failure(resume({node(3)})), "");
  EXPECT_TRUE(harness.agent(3).database.primary);
}

TEST_F(PauseTest, PausedServingNodeReleasesItsPermit) {
  harness.agent(2).request_permit("engine");
  harness.run(UpRequest{}, Duration(10'000));
  ASSERT_EQ(harness.ledger().intents(IntentKind::Permit).size(), 1U);
  pause({node(2)});

  harness.agent(1).request_permit("engine");
  harness.run(UpRequest{}, Duration(20'000));

  const auto permits = harness.ledger().intents(IntentKind::Permit);
  ASSERT_EQ(permits.size(), 2U);
  EXPECT_EQ(permits[0].state, IntentState::Done);
  EXPECT_EQ(permits[1].node, node(1));
}

TEST_F(PauseTest, RefusesDownAndRecoverWhilePaused) {
  pause({node(1), node(3)});
  const View down = harness.down();
  EXPECT_THAT(failure(down), HasSubstr("sw1 sw3 are paused"));
  EXPECT_THAT(failure(down), HasSubstr("skep resume sw1 sw3"));
  EXPECT_TRUE(harness.agent(2).database.primary);
  EXPECT_FALSE(harness.ledger().has(fact::kDown));

  stop_database(1);
  stop_database(2);
  stop_database(3);
  const View recover = harness.run(RecoverRequest{});
  EXPECT_THAT(failure(recover), HasSubstr("are paused"));
  EXPECT_TRUE(harness.ledger().intents(IntentKind::Recovery).empty());
}

// The teardown started while skep.yaml did not list the paused node.
TEST_F(PauseTest, ResumesDespiteInterruptedDown) {
  pause({node(3)});
  ASSERT_TRUE(harness.ledger().put({{fact::kDown, DownState::InProgress}}));
  harness.power_off(3);
  const View view = resume({node(3)});
  EXPECT_EQ(failure(view), "");
  EXPECT_EQ(view.nodes[2].condition, NodeCondition::None);
  EXPECT_TRUE(harness.agent(3).database.primary);
}

TEST_F(PauseTest, OutageNamesPausedNodeAndDoesNotRecover) {
  pause({node(2)});
  harness.cluster.views_saved = false;
  for (const int i : {1, 2, 3}) harness.power_off(i);
  for (const int i : {1, 2, 3}) harness.start(i);
  harness.advance(Duration(20'000));
  const View view = harness.up();
  EXPECT_THAT(failure(view), HasSubstr("(paused). Run `skep resume sw2`"));
  EXPECT_TRUE(harness.ledger().intents(IntentKind::Recovery).empty());
  EXPECT_EQ(failure(resume({node(2)})), "");
  EXPECT_TRUE(harness.agent(2).database.primary);
}

TEST_F(PauseTest, SilencesNodeConditionsButNotLostMajority) {
  pause({node(2)});
  stop_database(2);
  harness.advance(Duration(20'000));
  const View one_down =
      harness.run(ObserveRequest{.timeout = Duration(150'000), .watch = true}, Duration(150'000));
  EXPECT_LT(one_down.nodes[1].verdict.severity, Severity::Warning)
      << one_down.nodes[1].verdict.message;
  EXPECT_THAT(one_down.nodes[1].verdict.message, HasSubstr("paused since"));
  EXPECT_EQ(severity(one_down, Reason::MembersMissing), Severity::Ok);

  stop_database(1);
  harness.agent(1).fail("galera");
  const View two_down =
      harness.run(ObserveRequest{.timeout = Duration(150'000), .watch = true}, Duration(150'000));
  EXPECT_EQ(severity(two_down, Reason::MembersMissing), Severity::Critical);
}

TEST_F(PauseTest, RecordsPauseOfUnreachableNode) {
  harness.power_off(2);
  const View view = pause({node(2)});
  EXPECT_THAT(failure(view), HasSubstr("sw2 did not acknowledge the pause"));
  EXPECT_TRUE(harness.ledger().has(fact::kPausedSince.of(NodeId("sw2"))));
}

TEST_F(PauseTest, CanPauseAllNodesButNotAStoppedCluster) {
  EXPECT_EQ(failure(pause({node(1), node(2), node(3)})), "");
  const View up = harness.up();
  EXPECT_EQ(failure(up), "");
  EXPECT_THAT(up_summary_text(up, Style{}), HasSubstr("every node is paused"));
  EXPECT_EQ(failure(resume({node(1), node(2), node(3)})), "");
  EXPECT_EQ(failure(harness.down()), "");
  EXPECT_THAT(failure(pause({node(1)})), HasSubstr("there is nothing to pause"));
}

}  // namespace pause_test
}  // namespace skep::coordinator
