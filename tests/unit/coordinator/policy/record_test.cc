#include <gtest/gtest.h>

#include "coordinator/model/cluster_state.h"

namespace skep::coordinator {
namespace record_test {

TEST(RecordTest, AGateStaysOpenForItsRoundOnly) {
  Record record;
  record.apply(Put{{{fact::kQuorateGate, 1U}}});
  EXPECT_TRUE(opened(record, fact::kQuorateGate));

  record.apply(Put{{{fact::kIncarnation, 2U}}});
  EXPECT_FALSE(opened(record, fact::kQuorateGate));
}

TEST(RecordTest, AnEndMeetsItsOwnOpenBeginning) {
  Record record;
  record.apply(Begin{{.node = NodeId("sw1"), .params = ProvisionIntent{}}});
  record.apply(Begin{{.node = NodeId("sw2"), .params = ProvisionIntent{}}});
  record.apply(End{NodeId("sw1"), ProvisionIntent{}, IntentState::Done});

  EXPECT_EQ(record.open(IntentKind::Provision, NodeId("sw1")), nullptr);
  EXPECT_NE(record.open(IntentKind::Provision, NodeId("sw2")), nullptr);
}

TEST(RecordTest, EmptyValuesRemoveAFactButZeroDoesNot) {
  const NodeId node("sw1");
  Record record;
  record.apply(Put{{{fact::kStateUuid, "u"}, {fact::kDownPurges, true}}});
  record.apply(Put{{{fact::kStateUuid, std::string()},
                    {fact::kDownPurges, false},
                    {fact::kNodeNumber.of(node), 0U}}});

  EXPECT_FALSE(record.has(fact::kStateUuid));
  EXPECT_FALSE(record.has(fact::kDownPurges));
  EXPECT_EQ(record.find(fact::kNodeNumber.of(node)), 0U);
}

TEST(RecordTest, UnsetFactsReadAsDefaults) {
  Record record;
  record.apply(Put{{{fact::kGeneration, 7U}}});

  EXPECT_EQ(record.get(fact::kEpoch), 0U);
  EXPECT_EQ(record.get(fact::kGeneration), 7U);
  EXPECT_EQ(record.get(fact::kHighestSeqno), -1);
}

TEST(RecordTest, AHostIsKnownByItsAddressUntilItIsForgotten) {
  Record record;
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw2")), "k"},
                    {fact::kPrivateAddress.of(NodeId("sw2")), "10.0.8.12"},
                    {fact::kPrivateAddress.of(NodeId("sw4")), "10.0.8.12"}}});
  EXPECT_EQ(installed_at(record, "10.0.8.12"), std::vector{NodeId("sw2")});
  EXPECT_TRUE(installed_at(record, "10.0.8.11").empty());
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw2")), kUnset}}});
  EXPECT_TRUE(installed_at(record, "10.0.8.12").empty());
}

}  // namespace record_test
}  // namespace skep::coordinator
