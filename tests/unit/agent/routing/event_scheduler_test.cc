#include <gmock/gmock.h>

#include "common/strings.h"
#include "tests/unit/agent/routing/routed_cluster.h"

namespace skep::agent::routing {
namespace event_scheduler_test {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

class EventSchedulerTest : public RoutedCluster {
 protected:
  EventSchedulerTest() {
    spec.galera.settings = {"event_scheduler=ON"};
    send_spec();
    run(12s);
    invariant = [this] { ASSERT_FALSE(contains(running(), " ")) << running(); };
  }

  /// Returns the members of the Primary component whose scheduler is on.
  std::string running() const {
    std::vector<std::string> names;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      if (nodes[i].member.runs_events && nodes[i].member.primary)
        names.push_back(spec.peers[i].node.value);
    }
    return join(names, " ");
  }

  void switch_to_sw2() {
    spec.endpoint.switchover = {1, NodeId("sw2")};
    send_spec();
  }

  static Rows event(EventNeed need, bool overdue = false) {
    return {{{std::to_string(static_cast<int>(need)), "shop", "it's", "app@%", "77", "gbk",
              "gbk_bin", "", "", overdue ? "1" : "0"}}};
  }
};

TEST_F(EventSchedulerTest, FollowsASwitchoverWithAGap) {
  EXPECT_EQ(running(), "sw1");
  switch_to_sw2();
  run(1900ms);
  EXPECT_EQ(running(), "");
  run(5s);
  EXPECT_EQ(running(), "sw2");
}

TEST_F(EventSchedulerTest, AMemberThatWasCutOffComesBackWithoutIt) {
  install_view({1, 2});
  run(8s);
  EXPECT_EQ(running(), "sw2");
  install_view({0, 1, 2});
  run(10s);
  EXPECT_EQ(running(), "sw2");
}

TEST_F(EventSchedulerTest, AnAgentThatStartsWhileItsMemberIsCutOffStopsIt) {
  nodes[0].router = {};
  nodes[0].cannot_reach = {1, 2};
  install_view({1, 2});
  send_spec();
  run(12s);
  EXPECT_EQ(running(), "sw2");
  EXPECT_FALSE(nodes[0].member.runs_events);
}

TEST_F(EventSchedulerTest, StaysOnAFormerWriterWhoseAgentIsDown) {
  nodes[0].agent_is_down = true;
  switch_to_sw2();
  run(70s);
  EXPECT_EQ(running(), "sw1");
  EXPECT_THAT(nodes[1].router.status().scheduler.obstacle, HasSubstr("sw1"));
  nodes[0].agent_is_down = false;
  run(10s);
  EXPECT_EQ(running(), "sw2");
}

TEST_F(EventSchedulerTest, AnUnreachableMemberDelaysItOnlyForAWhile) {
  nodes[1].cannot_reach = nodes[2].cannot_reach = {0};
  run(60s);
  EXPECT_EQ(running(), "sw2");
}

TEST_F(EventSchedulerTest, IsOffWithoutTheSettingAndDuringALiveImport) {
  spec.live_import = {.id = 1, .host = "source"};
  send_spec();
  run(10s);
  EXPECT_EQ(running(), "");
  spec.live_import = {.id = 2};
  send_spec();
  run(10s);
  EXPECT_EQ(running(), "sw1");
  spec.galera.settings.clear();
  send_spec();
  run(20s);
  EXPECT_EQ(running(), "");
}

TEST_F(EventSchedulerTest, IsStoppedWhereItWasStartedByHand) {
  invariant = {};
  nodes[2].member.runs_events = true;
  run(12s);
  EXPECT_EQ(running(), "sw1");
}

TEST_F(EventSchedulerTest, EnablingKeepsTheDefinerAndNeedsTheSchedulerOffOnOtherMembers) {
  nodes[2].events = event(EventNeed::Enable);
  run(5s);
  EXPECT_THAT(
      nodes[2].event_changes,
      ElementsAre(AllOf(HasSubstr("DEFINER = `app`@`%` EVENT `shop`.`it''s` ENABLE"),
                        HasSubstr("timestamp = 77"), HasSubstr("@@event_scheduler = 'OFF'"))));
}

TEST_F(EventSchedulerTest, ASuccessorDisablesAnOverdueEventBeforeItStarts) {
  nodes[1].events = event(EventNeed::Nothing, true);
  run(5s);
  EXPECT_THAT(nodes[1].event_changes, testing::IsEmpty());
  invariant = [this] { ASSERT_TRUE(running() != "sw2" || nodes[1].events.rows.empty()); };
  switch_to_sw2();
  run(12s);
  EXPECT_THAT(nodes[1].event_changes, ElementsAre(HasSubstr("` DISABLE")));
  EXPECT_EQ(running(), "sw2");
}

}  // namespace event_scheduler_test
}  // namespace skep::agent::routing
