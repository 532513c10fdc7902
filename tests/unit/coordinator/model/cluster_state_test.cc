#include "coordinator/model/ledger/cluster_state.h"

#include <gtest/gtest.h>

namespace skep::coordinator {
namespace cluster_state_test {

TEST(ClusterStateTest, GateStaysOpenOnlyForItsIncarnation) {
  ClusterState state;
  state.apply(Put{{{fact::kQuorateGate, 1U}}});
  EXPECT_TRUE(is_gate_open(state, fact::kQuorateGate));

  state.apply(Put{{{fact::kIncarnation, 2U}}});
  EXPECT_FALSE(is_gate_open(state, fact::kQuorateGate));
}

TEST(ClusterStateTest, EndClosesOnlyTheMatchingIntent) {
  ClusterState state;
  state.apply(Begin{{.node = NodeId("sw1"), .params = ProvisionIntent{}}});
  state.apply(Begin{{.node = NodeId("sw2"), .params = ProvisionIntent{}}});
  state.apply(End{NodeId("sw1"), ProvisionIntent{}, IntentState::Done});

  EXPECT_EQ(state.open(IntentKind::Provision, NodeId("sw1")), nullptr);
  EXPECT_NE(state.open(IntentKind::Provision, NodeId("sw2")), nullptr);
}

TEST(ClusterStateTest, EmptyValuesRemoveAFactButZeroDoesNot) {
  const NodeId node("sw1");
  ClusterState state;
  state.apply(Put{{{fact::kStateUuid, "u"}, {fact::kDownPurges, true}}});
  state.apply(Put{{{fact::kStateUuid, std::string()},
                   {fact::kDownPurges, false},
                   {fact::kNodeNumber.of(node), 0U}}});

  EXPECT_FALSE(state.has(fact::kStateUuid));
  EXPECT_FALSE(state.has(fact::kDownPurges));
  EXPECT_EQ(state.find(fact::kNodeNumber.of(node)), 0U);
}

TEST(ClusterStateTest, UnsetFactsReadAsDefaults) {
  ClusterState state;
  state.apply(Put{{{fact::kGeneration, 7U}}});

  EXPECT_EQ(state.get(fact::kEpoch), 0U);
  EXPECT_EQ(state.get(fact::kGeneration), 7U);
  EXPECT_EQ(state.get(fact::kHighestSeqno), -1);
}

TEST(ClusterStateTest, FindsOnlyEnrolledNodesByAddress) {
  ClusterState state;
  state.apply(Put{{{fact::kAgentKey.of(NodeId("sw2")), "k"},
                   {fact::kPrivateAddress.of(NodeId("sw2")), "10.0.8.12"},
                   {fact::kPrivateAddress.of(NodeId("sw4")), "10.0.8.12"}}});
  EXPECT_EQ(enrolled_nodes_at(state, "10.0.8.12"), std::vector{NodeId("sw2")});
  EXPECT_TRUE(enrolled_nodes_at(state, "10.0.8.11").empty());
  state.apply(Put{{{fact::kAgentKey.of(NodeId("sw2")), kUnset}}});
  EXPECT_TRUE(enrolled_nodes_at(state, "10.0.8.12").empty());
}

}  // namespace cluster_state_test
}  // namespace skep::coordinator
