#include "coordinator/policy/bringup/gate_bootstrap.h"

#include <gmock/gmock.h>

#include <string>
#include <vector>

#include "common/reasons/galera.h"
#include "common/reasons/policy.h"

namespace skep::coordinator {
namespace gate_bootstrap_test {

using testing::HasSubstr;
using testing::Not;

const std::string kUuid = "6f1d2c3a-7b1e-11f0-9d55-000000000001";
const std::string kOther = "99999999-7b1e-11f0-9d55-000000000001";

class GateBootstrapTest : public testing::Test {
 protected:
  static RecoveredPosition empty(const std::string& name) {
    return {.node = NodeId(name),
            .data = protocol::DataState::Empty,
            .position = {std::string(protocol::kZeroUuid), -1},
            .promised_epoch = 4};
  }
  static RecoveredPosition with_data(const std::string& name, std::int64_t seqno,
                                     const std::string& uuid = kUuid) {
    return {.node = NodeId(name),
            .data = protocol::DataState::HasState,
            .position = {uuid, seqno},
            .promised_epoch = 4};
  }
  static RecoveredPosition running(const std::string& name, const std::string& uuid = kUuid) {
    RecoveredPosition recovered = with_data(name, -1);
    recovered.running = recovered.primary = true;
    recovered.uuid = uuid;
    return recovered;
  }
  BootstrapDecision choose(std::vector<RecoveredPosition> nodes) {
    return choose_bootstrap_node(history, nodes);
  }

  BootstrapHistory history{.epoch = 4};
};

TEST_F(GateBootstrapTest, BootstrapsANewClusterOnTheFirstNode) {
  const BootstrapDecision choice = choose({empty("sw1"), empty("sw2"), empty("sw3")});

  ASSERT_TRUE(choice.source);
  EXPECT_EQ(choice.source->node.value, "sw1");
  EXPECT_FALSE(choice.source->from);
}

TEST_F(GateBootstrapTest, WaitsForAnUnreachableNode) {
  RecoveredPosition silent = empty("sw3");
  silent.unavailable = "sw3 is unreachable";

  const BootstrapDecision choice = choose({empty("sw1"), empty("sw2"), silent});

  EXPECT_FALSE(choice.gate.open);
  EXPECT_FALSE(choice.gate.refused);
  EXPECT_THAT(choice.gate.message, HasSubstr("sw3 is unreachable"));
  EXPECT_EQ(choice.gate.reason, Reason::AwaitingPositions);
}

// A delayed report from before the position recovery. Found by the simulator.
TEST_F(GateBootstrapTest, WaitsForPositionRecovery) {
  history.state_uuid = kUuid;
  const BootstrapDecision choice = choose({with_data("sw1", 7), with_data("sw2", 8),
                                           with_data("sw3", -1, std::string(protocol::kZeroUuid))});
  EXPECT_FALSE(choice.gate.open);
  EXPECT_THAT(choice.gate.message, HasSubstr("waiting for sw3 to recover its position"));
}

TEST_F(GateBootstrapTest, WaitsForAPromiseOfTheCurrentEpoch) {
  RecoveredPosition late = empty("sw2");
  late.promised_epoch = 3;

  EXPECT_THAT(choose({empty("sw1"), late}).gate.message,
              HasSubstr("sw2 to acknowledge the next bootstrap attempt (epoch 4)"));
}

// sw2 and sw3 continued without sw1, and then Galera restored the cluster at sw1's position.
TEST_F(GateBootstrapTest, ChoosesTheNodeThatWasAheadAndForcesSstOnTheOthers) {
  history = {.epoch = 4, .state_uuid = kUuid, .highest_seqno = 25};
  RecoveredPosition ahead = with_data("sw2", 86);
  ahead.ahead_of = 25;
  RecoveredPosition also = with_data("sw3", 84);
  also.ahead_of = 25;

  const BootstrapDecision choice = choose({with_data("sw1", 26), ahead, also});

  ASSERT_TRUE(choice.source);
  EXPECT_EQ(choice.source->node.value, "sw2");
  EXPECT_EQ(choice.divergence.last_common, 25);
  EXPECT_EQ(choice.divergence.force_sst, (std::vector{NodeId("sw1"), NodeId("sw3")}));
}

// The bootstrap above was interrupted, and sw2 no longer reports that it was ahead. Seqno 26 is a
// write on sw2, but a view change on sw1.
TEST_F(GateBootstrapTest, NodeThatNeedsSstLosesATie) {
  history = {.epoch = 4, .state_uuid = kUuid, .highest_seqno = 25, .last_stopped = NodeId("sw1")};
  RecoveredPosition other = with_data("sw1", 26);
  other.force_sst = true;

  EXPECT_EQ(choose({other, with_data("sw2", 26)}).source->node.value, "sw2");
  EXPECT_EQ(choose({with_data("sw2", 26), other}).source->node.value, "sw2");
}

TEST_F(GateBootstrapTest, BootstrapAfterInterruptedDdlForcesSstOnAllOthers) {
  history = {.epoch = 4, .state_uuid = kUuid, .highest_seqno = 25};
  std::vector<RecoveredPosition> nodes{with_data("sw1", 25), with_data("sw2", 30),
                                       with_data("sw3", 30)};
  nodes[1].interrupted_ddl = nodes[2].interrupted_ddl = true;

  const BootstrapDecision choice = choose(nodes);

  ASSERT_TRUE(choice.source);
  EXPECT_EQ(choice.source->node.value, "sw2");
  EXPECT_EQ(choice.divergence.force_sst, (std::vector{NodeId("sw1"), NodeId("sw3")}));
  EXPECT_TRUE(choice.divergence.force_sst_on_excluded);
}

TEST_F(GateBootstrapTest, InconsistentNodeDoesNotOverwriteConsistentData) {
  history = {.epoch = 4, .state_uuid = kUuid, .highest_seqno = 25};
  RecoveredPosition inconsistent = with_data("sw2", 30);
  inconsistent.inconsistent = inconsistent.interrupted_ddl = true;

  EXPECT_TRUE(choose({with_data("sw1", 29), inconsistent}).gate.refused);
  EXPECT_EQ(choose({with_data("sw1", 30), inconsistent}).source.value().node.value, "sw1");
  EXPECT_TRUE(choose({inconsistent}).source);

  RecoveredPosition moved_away = with_data("sw2", -1);
  moved_away.data = DataState::Empty;
  EXPECT_EQ(choose({with_data("sw1", 29), moved_away}).source.value().node.value, "sw1");
}

TEST_F(GateBootstrapTest, NodeWithInterruptedDdlLosesATie) {
  history = {.epoch = 4, .state_uuid = kUuid, .highest_seqno = 25, .last_stopped = NodeId("sw3")};
  std::vector<RecoveredPosition> nodes{with_data("sw1", 30), with_data("sw2", 30),
                                       with_data("sw3", 30), with_data("sw4", 29)};
  nodes[0].interrupted_ddl = nodes[2].interrupted_ddl = true;

  const BootstrapDecision choice = choose(nodes);

  ASSERT_TRUE(choice.source);
  EXPECT_EQ(choice.source->node.value, "sw2");
  EXPECT_EQ(choice.divergence.force_sst, (std::vector{NodeId("sw1"), NodeId("sw3")}));
  EXPECT_FALSE(choice.divergence.force_sst_on_excluded);
}

TEST_F(GateBootstrapTest, RefusesIfBothBranchesHaveWrites) {
  history = {.epoch = 4, .state_uuid = kUuid, .highest_seqno = 25};
  RecoveredPosition ahead = with_data("sw2", 86);
  ahead.ahead_of = 25;

  const BootstrapDecision choice = choose({with_data("sw1", 40), ahead});

  EXPECT_TRUE(choice.gate.refused);
  EXPECT_THAT(choice.gate.message, HasSubstr("different transactions after seqno 25"));
  EXPECT_EQ(choice.gate.reason, Reason::HistoriesDiverged);
}

TEST_F(GateBootstrapTest, RefusesIfAnyNodeHasUnknownData) {
  const BootstrapDecision choice = choose({empty("sw1"), empty("sw2"), with_data("sw3", 7)});

  EXPECT_TRUE(choice.gate.refused);
  EXPECT_THAT(choice.gate.message, HasSubstr("unknown database on sw3"));
  EXPECT_EQ(choice.gate.reason, Reason::UnknownData);
  // `skep state adopt` refuses to run while a ledger exists.
  EXPECT_THAT(choice.gate.message,
              HasSubstr("move .skep/ledger.db* away and run `skep state adopt`"));
}

TEST_F(GateBootstrapTest, ReportsUnknownDataEvenWhileAMemberIsRunning) {
  history.last_bootstrap_node = NodeId("sw1");
  RecoveredPosition non_primary = running("sw1");
  non_primary.primary = false;
  std::vector<RecoveredPosition> nodes{non_primary, with_data("sw2", 178), with_data("sw3", 178)};

  EXPECT_THAT(choose(nodes).gate.message, HasSubstr("unknown database on sw2"));
  ASSERT_TRUE(check_unknown_data(history, nodes));
  EXPECT_TRUE(check_unknown_data(history, nodes)->refused);
  // Nodes that have not reported do not count.
  nodes[1].unavailable = nodes[2].unavailable = "not inspected yet";
  EXPECT_FALSE(check_unknown_data(history, nodes));
  history.state_uuid = kUuid;
  nodes[1].unavailable = "";
  EXPECT_FALSE(check_unknown_data(history, nodes));
}

TEST_F(GateBootstrapTest, RetriesAFirstBootstrapOnTheSameNode) {
  history.last_bootstrap_node = NodeId("sw2");
  RecoveredPosition partial = empty("sw2");
  partial.data = protocol::DataState::Partial;

  const BootstrapDecision choice = choose({empty("sw1"), partial, empty("sw3")});

  ASSERT_TRUE(choice.source);
  EXPECT_EQ(choice.source->node.value, "sw2");
  EXPECT_FALSE(choice.source->from);
}

TEST_F(GateBootstrapTest, KeepsTheDataOfAnEarlierAttempt) {
  history.last_bootstrap_node = NodeId("sw2");

  const BootstrapDecision choice = choose({empty("sw1"), with_data("sw2", 3), empty("sw3")});

  ASSERT_TRUE(choice.source && choice.source->from);
  EXPECT_EQ(choice.source->node.value, "sw2");
  EXPECT_EQ(choice.source->from->seqno, 3);
}

// The earlier attempt was killed before it checked the directory. Found by the simulator.
TEST_F(GateBootstrapTest, RefusesForeignDataOnTheNodeOfAnEarlierAttempt) {
  history.last_bootstrap_node = NodeId("sw2");
  RecoveredPosition foreign = with_data("sw2", 4711);
  foreign.foreign = true;

  const BootstrapDecision choice = choose({empty("sw1"), foreign, empty("sw3")});

  EXPECT_FALSE(choice.source);
  EXPECT_TRUE(choice.gate.refused);
  EXPECT_THAT(choice.gate.message, HasSubstr("unknown database on sw2"));
}

TEST_F(GateBootstrapTest, ChoosesTheHighestSeqno) {
  history.state_uuid = kUuid;
  history.highest_seqno = 40;

  const BootstrapDecision choice =
      choose({with_data("sw1", 40), with_data("sw2", 42), empty("sw3")});

  ASSERT_TRUE(choice.source && choice.source->from);
  EXPECT_EQ(choice.source->node.value, "sw2");
  EXPECT_EQ(to_string(*choice.source->from), kUuid + ":42");
}

TEST_F(GateBootstrapTest, LastStoppedMemberWinsATie) {
  history.state_uuid = kUuid;
  history.last_stopped = NodeId("sw3");

  const BootstrapDecision choice =
      choose({with_data("sw1", 42), with_data("sw2", 42), with_data("sw3", 42)});

  EXPECT_EQ(choice.source->node.value, "sw3");
}

TEST_F(GateBootstrapTest, RefusesAnotherUuidEvenWithAHigherSeqno) {
  history.state_uuid = kUuid;

  const BootstrapDecision choice = choose({with_data("sw1", 42), with_data("sw2", 9'000, kOther)});

  EXPECT_TRUE(choice.gate.refused);
  EXPECT_THAT(choice.gate.message, HasSubstr("the data on sw2 (" + kOther));
  EXPECT_EQ(choice.gate.reason, Reason::DataUuidMismatch);
}

TEST_F(GateBootstrapTest, RefusesToBootstrapBelowHighWaterMark) {
  history.state_uuid = kUuid;
  history.highest_seqno = 50;

  const BootstrapDecision choice = choose({with_data("sw1", 42), with_data("sw2", 41)});

  EXPECT_TRUE(choice.gate.refused);
  EXPECT_THAT(choice.gate.message, HasSubstr("would lose up to 8 transactions"));
  EXPECT_EQ(choice.gate.reason, Reason::BelowHighWaterMark);
  EXPECT_THAT(choice.gate.message, HasSubstr("`skep up --lose-after 42`"));
  EXPECT_EQ(choice.gate.lose_after, 42);
}

TEST_F(GateBootstrapTest, LoseAfterMustMatchTheBestSeqnoExactly) {
  history.state_uuid = kUuid;
  history.highest_seqno = 50;
  for (const std::int64_t other : {0, 41, 43, 50}) {
    history.lose_after = other;
    EXPECT_TRUE(choose({with_data("sw1", 42), with_data("sw2", 41)}).gate.refused) << other;
  }
  history.lose_after = 42;
  const BootstrapDecision choice = choose({with_data("sw1", 42), with_data("sw2", 41)});
  ASSERT_TRUE(choice.source);
  EXPECT_EQ(choice.source->node.value, "sw1");
  EXPECT_THAT(choice.message, HasSubstr("accepted losing"));
  // It is not accepted while the data may be on a node that is missing from skep.yaml.
  history.unlisted_nodes = "sw3";
  EXPECT_THAT(choose({with_data("sw1", 42), with_data("sw2", 41)}).gate.message,
              HasSubstr("The rest may be on sw3"));
}

TEST_F(GateBootstrapTest, NeverChoosesAnInterruptedSstOrAnUnknownSeqno) {
  history.state_uuid = kUuid;
  RecoveredPosition transfer = with_data("sw1", 99);
  transfer.data = protocol::DataState::InterruptedSst;

  EXPECT_TRUE(choose({transfer, with_data("sw2", -1)}).gate.refused);
}

TEST_F(GateBootstrapTest, DoesNotSuggestWipingIfAnExcludedNodeHasData) {
  history.state_uuid = kUuid;
  RecoveredPosition excluded = with_data("sw3", 120);
  excluded.excluded = true;

  const BootstrapDecision choice = choose({empty("sw1"), excluded});

  EXPECT_TRUE(choice.gate.refused);
  EXPECT_THAT(choice.gate.message, HasSubstr("only sw3 has the cluster's data"));
  EXPECT_EQ(choice.gate.reason, Reason::OnlyExcludedNodeHasData);
  EXPECT_THAT(choice.gate.message, HasSubstr("load the dump into a new cluster"));
  EXPECT_THAT(choice.gate.message, Not(HasSubstr("wipe")));
}

TEST_F(GateBootstrapTest, DoesNotBootstrapIfAPrimaryExists) {
  history.state_uuid = kUuid;

  const BootstrapDecision choice = choose({running("sw1"), with_data("sw2", 42)});

  EXPECT_TRUE(choice.gate.open);
  EXPECT_FALSE(choice.source);
  EXPECT_EQ(choice.primary, NodeId("sw1"));
}

TEST_F(GateBootstrapTest, NeverAcceptsThePrimaryOfAnExcludedNode) {
  history.state_uuid = kUuid;
  RecoveredPosition abandoned = running("sw1", kUuid);
  abandoned.excluded = true;
  const auto choice = choose({abandoned, with_data("sw2", 42)});
  EXPECT_FALSE(choice.primary);
  EXPECT_EQ(choice.gate.reason, Reason::MemberStillRunning);
}

TEST_F(GateBootstrapTest, RefusesAPrimaryWithAnotherUuid) {
  history.state_uuid = kUuid;
  const Gate split = choose({running("sw1", kOther), empty("sw2")}).gate;
  EXPECT_TRUE(split.refused);
  EXPECT_EQ(split.reason, Reason::MemberUuidMismatch);
  EXPECT_THAT(split.message, HasSubstr("save what you need from sw1"));
  EXPECT_THAT(split.message, HasSubstr("stop every member with the wrong UUID"));

  history.state_uuid.clear();
  const Gate unknown = choose({running("sw1", kOther), empty("sw2")}).gate;
  EXPECT_TRUE(unknown.refused);
  EXPECT_EQ(unknown.reason, Reason::UnknownPrimary);
  EXPECT_THAT(unknown.message, HasSubstr("move .skep/ledger.db* away and run `skep state adopt`"));
}

TEST_F(GateBootstrapTest, WaitsForARunningNonPrimaryMember) {
  history.state_uuid = kUuid;
  RecoveredPosition alone = with_data("sw1", 42);
  alone.running = true;

  const BootstrapDecision choice = choose({alone, with_data("sw2", 43)});

  EXPECT_FALSE(choice.gate.open);
  EXPECT_FALSE(choice.gate.refused);
}

TEST(PositionTest, RejectsMalformedText) {
  EXPECT_TRUE(parse_position(kUuid + ":42"));
  EXPECT_TRUE(parse_position(kUuid + ":-1"));
  for (const std::string& text :
       {std::string(), kUuid, kUuid + ":", kUuid + ":4x", "x" + kUuid.substr(1) + ":1",
        kUuid + ":99999999999999999999", " " + kUuid + ":1"}) {
    EXPECT_FALSE(parse_position(text)) << text;
  }
}

}  // namespace gate_bootstrap_test
}  // namespace skep::coordinator
