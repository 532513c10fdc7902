#include "coordinator/health/usability.h"

#include <gtest/gtest.h>

#include "coordinator/model/nodes/routing.h"

namespace skep::coordinator {
namespace {

class UsabilityTest : public testing::Test {
 protected:
  using Usability = protocol::Usability;

  UsabilityTest() {
    Config config;
    protocol::Health health;
    health.good_samples = 100;
    health.routing = {.writer = NodeId("sw1"), .version = 1};
    for (const char* name : {"sw1", "sw2", "sw3"}) {
      config.nodes.push_back({.name = NodeId(name)});
      health.routing.members.push_back({NodeId(name), Usability::Usable, "evidence"});
    }
    fleet = make_fleet(config, Tick{});
    for (NodeState& member : fleet.nodes) {
      member.phase = Phase::Online;
      member.history.samples = 1;
      member.last_seen = Tick{};
      member.health = health;
    }
  }

  protocol::RoutingStatus& routing(std::size_t index) { return fleet.nodes[index].health->routing; }

  /// Returns "NODE:REASON" for each condition, followed by "!" if it can become critical.
  std::string evaluate() {
    Conditions conditions;
    check_writer(fleet, Tick{}, conditions);
    for (const NodeState& member : fleet.nodes) {
      conditions.set_node(member.name);
      check_usability(fleet, member, Tick{}, conditions);
    }
    std::string text;
    for (const Condition& condition : conditions.take()) {
      EXPECT_FALSE(condition.explanation.fix.empty());
      text += condition.node.value + ":" + std::string(to_string(condition.reason)) +
              (condition.critical_after ? "!" : "");
    }
    return text;
  }

  Fleet fleet;
};

TEST_F(UsabilityTest, ReadOnlyMemberIsCriticalOnlyAsTheWriter) {
  EXPECT_EQ(evaluate(), "");
  routing(0).members[0].usability = Usability::ReadOnly;
  EXPECT_EQ(evaluate(), "sw1:MemberReadOnly!");
  routing(2).writer = NodeId("sw2");
  routing(2).version = 2;
  EXPECT_EQ(evaluate(), "sw1:MemberReadOnly");
}

TEST_F(UsabilityTest, BlamesThePathUnlessMostNodesAgree) {
  routing(0).members[1].usability = Usability::Unreachable;
  EXPECT_EQ(evaluate(), "sw1:ClientPathBroken!");
  routing(2).members[1].usability = Usability::Unreachable;
  EXPECT_EQ(evaluate(), "sw2:ClientPortUnreachable!");
}

TEST_F(UsabilityTest, StateTransferRaisesNothing) {
  for (std::size_t i = 0; i < 3; ++i) {
    routing(i).members[1].usability = Usability::Stale;
    routing(i).members[2].usability = Usability::Unreachable;
  }
  fleet.nodes[1].health->galera.state = "Donor/Desynced";
  fleet.nodes[2].health->galera.transfer.in_progress = true;
  fleet.nodes[2].health->good_samples = 0;
  EXPECT_EQ(evaluate(), "");
}

TEST_F(UsabilityTest, ReportOfLostNodeDoesNotHideMissingWriter) {
  routing(1).writer = routing(2).writer = {};
  fleet.nodes[0].phase = Phase::Lost;
  EXPECT_EQ(evaluate(), ":NoWriter!");
}

}  // namespace
}  // namespace skep::coordinator
