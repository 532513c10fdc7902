#include "common/reasons/commands.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace remove_test {

using testing::Contains;
using testing::ElementsAre;
using testing::Field;

using RemoveTest = MembershipTest;

TEST_F(RemoveTest, ServersFollowOneAtATimeFromThreeToFiveToOne) {
  harness.up();
  ASSERT_EQ(error_of(scale_to(4)), "");
  track([&] { return servers(); });
  ASSERT_EQ(error_of(scale_to(5)), "");
  ASSERT_EQ(error_of(scale_to(3, {node(4), node(5)})), "");
  EXPECT_THAT(history, ElementsAre("sw1 sw2 sw3", "sw1 sw2 sw3 sw5", "sw1 sw2 sw3 sw4 sw5",
                                   "sw1 sw2 sw3 sw5", "sw1 sw2 sw3"));
  ASSERT_EQ(error_of(scale_to(1, {node(2), node(3)})), "");
  EXPECT_EQ(members(), "sw1");
  EXPECT_EQ(recorded(), "sw1");
}

TEST_F(RemoveTest, ServersFollowAChangedLimitOneAtATime) {
  harness.config().max_servers = 3;
  ASSERT_EQ(error_of(scale_to(5)), "");
  track([&] { return servers(); });
  for (const std::size_t limit : {5U, 3U}) {
    harness.config().max_servers = limit;
    ASSERT_EQ(error_of(harness.up()), "");
  }
  // The node that could get a permit first goes first.
  const auto four = testing::AnyOf("sw1 sw2 sw3 sw4", "sw1 sw2 sw3 sw5");
  EXPECT_THAT(history,
              ElementsAre("sw1 sw2 sw3", four, "sw1 sw2 sw3 sw4 sw5", four, "sw1 sw2 sw3"));
}

TEST_F(RemoveTest, TheServerLimitHoldsAfterReplacementsAndRemovals) {
  harness.config().max_servers = 3;
  ASSERT_EQ(error_of(scale_to(6)), "");
  ASSERT_EQ(error_of(operate(ReplaceParams{.nodes = {node(2), node(5)}})), "");
  EXPECT_EQ(servers(), "sw1 sw2-gen2 sw3");
  harness.config().nodes.erase(harness.config().nodes.begin());
  ASSERT_EQ(error_of(harness.run(UpRequest{.confirmed_removals = {node(1)}})), "");
  EXPECT_EQ(servers(), "sw2-gen2 sw3 sw4");
}

TEST_F(RemoveTest, PromotesAnotherNodeBeforeAServerLeaves) {
  scale_to(4);
  harness.config().nodes.erase(harness.config().nodes.begin());
  track([&] { return servers(); });
  ASSERT_EQ(error_of(harness.run(UpRequest{.confirmed_removals = {node(1)}})), "");
  EXPECT_THAT(history, ElementsAre("sw1 sw2 sw3", "sw1 sw2 sw3 sw4", "sw2 sw3 sw4"));
}

TEST_F(RemoveTest, ADeletedNodeStaysManagedUntilItsRemovalIsConfirmed) {
  harness.up();
  EXPECT_EQ(reason_of(scale_to(2)), Reason::RemovalNotConfirmed);
  EXPECT_EQ(harness.writes(), 0U);
  EXPECT_THAT(harness.observe().plan, Contains(Field(&PlanLine::action, PlanAction::Remove)));
  ASSERT_EQ(error_of(harness.down()), "");
  EXPECT_EQ(members(), "");
  ASSERT_EQ(error_of(scale_to(2, {node(3)})), "");
  EXPECT_EQ(recorded(), "sw1 sw2");
}

TEST_F(RemoveTest, DoesNotStartAMachineOnlyToRemoveIt) {
  harness.up();
  harness.power_off(3);
  harness.on_step = [&](Duration) { ASSERT_FALSE(harness.provider.is_running(node(3))); };
  ASSERT_EQ(error_of(scale_to(2, {node(3)})), "");
  EXPECT_FALSE(harness.provider.exists(node(3)));
}

TEST_F(RemoveTest, RemovesAMachineThatKeepsANewClusterFromStarting) {
  harness.installer.refuse(node(3));
  ASSERT_TRUE(harness.up().error);
  ASSERT_EQ(error_of(scale_to(2, {node(3)})), "");
  EXPECT_EQ(members(), "sw1 sw2");
  EXPECT_FALSE(harness.provider.exists(node(3)));
}

TEST_F(RemoveTest, ProtectsDataAndQuorumsBeforeTheFirstBootstrapIsConfirmed) {
  harness.run(UpRequest{.until = protocol::Stage::Swarmed});
  ASSERT_TRUE(harness.ledger().begin({.node = node(1), .params = BootstrapIntent{.epoch = 1}}));
  EXPECT_EQ(reason_of(operate(RemoveParams{{node(1)}})), Reason::RemovalMayLoseData);
  ASSERT_EQ(error_of(operate(RemoveParams{{node(3)}})), "");
  EXPECT_EQ(reason_of(operate(RemoveParams{{node(2)}})), Reason::RemovalBreaksQuorum);
}

TEST_F(RemoveTest, KeepsAVoterThatAStoppedConsulNeeds) {
  scale_to(2);
  harness.down();
  lose(node(2));
  ASSERT_TRUE(harness.up().error);
  EXPECT_EQ(reason_of(operate(RemoveParams{{node(2)}})), Reason::RemovalBreaksQuorum);
  ASSERT_EQ(error_of(operate(ReplaceParams{.nodes = {node(2)}})), "");
  harness.provider.fail(node(2), 0);
  ASSERT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(error_of(scale_to(1, {node(2)})), "");
}

TEST_F(RemoveTest, AnInterruptedRemovalKeepsAVoterUntilConsulHasStarted) {
  scale_to(2);
  harness.config().nodes.back().name = node(3);  // The votes stay until the new node serves.
  for (auto limit = std::chrono::seconds(1); harness.ledger().get(fact::kOperations).empty();
       ++limit)
    harness.run(UpRequest{.confirmed_removals = {node(2)}}, limit);
  ASSERT_EQ(servers(), "sw1 sw2");
  harness.down();
  track([&] { return members(); });
  ASSERT_EQ(error_of(harness.up()), "");
  EXPECT_THAT(history, Contains(testing::HasSubstr("sw2")));
  EXPECT_EQ(recorded(), "sw1 sw3");
}

TEST_F(RemoveTest, KeepsAMemberThatTheQuorumNeeds) {
  harness.up();
  lose(node(2));
  const View view = scale_to(2, {node(3)});
  EXPECT_EQ(view.operations.at(0).state, OperationState::Blocked);
  EXPECT_EQ(members(), "sw1 sw3");
  EXPECT_EQ(error_of(abort_operation()), "");
  EXPECT_EQ(servers(), "sw1 sw2 sw3");
}

TEST_F(RemoveTest, KeepsAMemberWhoseLastTransactionsTheOthersLack) {
  harness.up();
  const Seqno behind = harness.agent(1).database.seqno;
  harness.on_step = [&](Duration) {
    if (harness.ledger().get(fact::kMaintenance.of(node(3))) != Maintenance::Stopped) return;
    harness.agent(3).database.seqno = behind + 5;
    harness.agent(1).database.seqno = harness.agent(2).database.seqno = behind;
  };
  EXPECT_EQ(reason_of(operate(RemoveParams{.nodes = {node(3)}})), Reason::RemovalMayLoseData);
  EXPECT_TRUE(harness.provider.exists(node(3)));
}

TEST_F(RemoveTest, CancelsOneListedNodeAtATime) {
  harness.up();
  EXPECT_EQ(reason_of(operate(RemoveParams{{node(1), node(2)}})), Reason::OneRemovalAtATime);
  ASSERT_EQ(error_of(operate(RemoveParams{{node(2)}})), "");
  EXPECT_FALSE(harness.provider.exists(node(2)));
  ASSERT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(servers(), "sw1 sw2 sw3");
}

TEST_F(RemoveTest, AMachineWithoutAKeyMayHaveDataDuringAnAdoption) {
  harness.up();
  for (const int number : {1, 2, 3}) harness.power_off(number);
  ASSERT_TRUE(harness.ledger().put(
      {{fact::kAdoptionPending, true}, {fact::kAgentKey.of(node(3)), kUnset}}));
  EXPECT_EQ(reason_of(operate(RemoveParams{{node(3)}})), Reason::RemovalMayLoseData);
}

TEST_F(RemoveTest, DestroyingAllMachinesEndsOtherOperationsAndResetsTheLedger) {
  harness.up();
  const NodeId successor("sw2-gen2");
  harness.installer.refuse(successor);
  ASSERT_TRUE(operate(ReplaceParams{{node(2)}}).error);
  RemoveParams all{.nodes = {node(1), node(2), node(3)}, .whole_cluster = true};
  EXPECT_EQ(reason_of(operate(all)), Reason::RemovalNotConfirmed);
  all.nodes.push_back(successor);
  ASSERT_EQ(error_of(operate(all)), "");
  EXPECT_EQ(recorded(), "");
  EXPECT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(harness.cluster.histories, 2);
}

}  // namespace remove_test
}  // namespace skep::coordinator
