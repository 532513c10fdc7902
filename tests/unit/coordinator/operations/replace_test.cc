#include "common/reasons/commands.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "common/reasons/providers.h"
#include "common/reasons/storage.h"
#include "coordinator/operations/step.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace replace_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

const NodeId kSuccessor{"sw2-gen2"};

class ReplaceTest : public MembershipTest {
 protected:
  void TearDown() override { EXPECT_EQ(harness.cluster.histories, 1); }
  View replace(int number, std::optional<Seqno> lose_after = {}) {
    return operate(ReplaceParams{.nodes = {node(number)}, .lose_after = lose_after});
  }
};

TEST_F(ReplaceTest, TheNewMachineVotesAndJoinsBeforeTheOldOneLeaves) {
  harness.up();
  track([&] { return members() + " / " + servers(); });
  ASSERT_EQ(error_of(replace(2)), "");
  EXPECT_THAT(history,
              ElementsAre("sw1 sw2 sw3 / sw1 sw2 sw3", "sw1 sw2 sw3 / sw1 sw2 sw2-gen2 sw3",
                          "sw1 sw2 sw2-gen2 sw3 / sw1 sw2 sw2-gen2 sw3",
                          "sw1 sw2 sw2-gen2 sw3 / sw1 sw2-gen2 sw3",
                          "sw1 sw2-gen2 sw3 / sw1 sw2-gen2 sw3"));
  EXPECT_FALSE(harness.provider.exists(node(2)));
  EXPECT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(recorded(), "sw1 sw2-gen2 sw3");
  EXPECT_EQ(harness.provider.created(), 4);
}

TEST_F(ReplaceTest, WorksInClustersOfOneAndTwo) {
  scale_to(1);
  ASSERT_EQ(error_of(replace(1)), "");
  ASSERT_EQ(error_of(scale_to(2)), "");
  ASSERT_EQ(error_of(operate(ReplaceParams{.nodes = {NodeId("sw1-gen2"), node(2)}})), "");
  EXPECT_EQ(members(), "sw1-gen3 sw2-gen2");
  EXPECT_EQ(servers(), members());
}

TEST_F(ReplaceTest, ReplacesADeadNodeInPlaceAndNoOtherBeforeIt) {
  harness.up();
  harness.power_off(2);
  EXPECT_EQ(reason_of(replace(1)), Reason::OneRemovalAtATime);
  ASSERT_TRUE(harness.ledger().put({{fact::kQuorumRecovery, QuorumRecoveryRequest{1, node(2)}}}));
  ASSERT_EQ(error_of(replace(2)), "");
  EXPECT_EQ(members(), "sw1 sw2 sw3");
  EXPECT_EQ(harness.provider.created(), 4);
  EXPECT_EQ(harness.ledger().get(fact::kNodeNumber.of(node(2))), 1U);
  EXPECT_FALSE(harness.ledger().has(fact::kQuorumRecovery)) << "it has no Raft state";
}

TEST_F(ReplaceTest, KeepsADeadMachineIfItsRemovalBecomesUnsafe) {
  harness.up();
  harness.installer.forget(node(2));
  harness.agent(2).power_off();  // The provider still reports it as running.
  at_step(StepKind::VerifyRemoval, [&] {
    for (const int number : {1, 3}) harness.power_off(number);
  });
  const View view = replace(2);
  EXPECT_EQ(reason_of(view), Reason::RemovalMayLoseData);
  EXPECT_EQ(view.operations.at(0).state, OperationState::Failed);
  EXPECT_TRUE(harness.provider.exists(node(2)));
}

TEST_F(ReplaceTest, AFullVolumeBlocksTheJoinAtOnce) {
  harness.up();
  ClusterState state = read_cluster_state(harness.ledger());
  state.apply(Put{{{fact::kMember.of(node(2)), kUnset}}});
  Fleet fleet = make_fleet(harness.config(), harness.now().tick);
  NodeState& joiner = fleet.nodes[1];
  joiner.phase = Phase::Online;
  joiner.health = {.disk_percent = {{"mysql", 100}}, .volumes = {{"mysql", {gib(1), gib(1)}}}};
  const auto outcome = operations::join_cluster(
      {{harness.config(), {}, state, fleet, harness.now()}, {}, joiner.name, &joiner, 0s});
  EXPECT_EQ(std::get<operations::Blocked>(outcome).error.reason, Reason::DiskTooSmall);
}

TEST_F(ReplaceTest, AnUnusableMachineBlocksUntilAnAbortDestroysIt) {
  harness.up();
  harness.agent(kSuccessor).refuse("packages");
  EXPECT_EQ(reason_of(replace(2)), Reason::NoUsableDisk);
  EXPECT_EQ(reason_of(replace(2)), Reason::NoUsableDisk);
  EXPECT_EQ(reason_of(replace(3)), Reason::OperationInProgress);
  EXPECT_EQ(harness.provider.created(), 4);
  ASSERT_EQ(error_of(abort_operation()), "");
  EXPECT_FALSE(harness.provider.exists(kSuccessor));
  EXPECT_EQ(recorded(), "sw1 sw2 sw3");
  EXPECT_EQ(members(), "sw1 sw2 sw3");
}

TEST_F(ReplaceTest, RecoversFromAnOutageWhileTheNewMachineIsMissing) {
  harness.up();
  harness.installer.refuse(kSuccessor);
  ASSERT_EQ(reason_of(replace(2)), Reason::SshHostKeyMismatch);
  harness.cluster.views_saved = false;
  for (const int number : {1, 2, 3}) harness.power_off(number);
  EXPECT_EQ(reason_of(harness.up()), Reason::SshHostKeyMismatch);
  EXPECT_EQ(members(), "sw1 sw2 sw3");
}

TEST_F(ReplaceTest, RecoversFromAnOutageWhileTheOldMachineIsLeaving) {
  harness.up();
  harness.cluster.views_saved = false;
  at_step(StepKind::Leave, [&] {
    for (const NodeId& name : {node(1), node(2), node(3), kSuccessor}) harness.power_off(name);
  });
  ASSERT_TRUE(replace(2).error);
  EXPECT_TRUE(harness.provider.exists(node(2)));
  EXPECT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(members(), "sw1 sw2-gen2 sw3");
}

TEST_F(ReplaceTest, ContinuesIfTheOldMachineDies) {
  harness.up();
  at_step(StepKind::Prepare, [&] { lose(node(2)); });
  ASSERT_EQ(error_of(replace(2)), "");
  EXPECT_EQ(members(), "sw1 sw2-gen2 sw3");
  EXPECT_EQ(servers(), members());
}

TEST_F(ReplaceTest, RestartsTheOldMemberIfTheNewMachineDies) {
  harness.up();
  at_step(StepKind::Stop, [&] { lose(kSuccessor); });
  ASSERT_EQ(reason_of(replace(2)), Reason::NodeUnreachable);
  EXPECT_EQ(members(), "sw1 sw2 sw3");
  ASSERT_EQ(error_of(abort_operation()), "");
  EXPECT_EQ(recorded(), "sw1 sw2 sw3");
  EXPECT_EQ(servers(), "sw1 sw2 sw3");
}

TEST_F(ReplaceTest, AnotherNodeThatDiesCanBeReplacedInBetween) {
  harness.up();
  at_step(StepKind::Prepare, [&] { harness.power_off(3); });
  ASSERT_EQ(reason_of(replace(2)), Reason::NodeUnreachable);
  ASSERT_EQ(error_of(replace(3)), "");
  ASSERT_EQ(error_of(replace(2)), "");
  EXPECT_EQ(members(), "sw1 sw2-gen2 sw3");
}

TEST_F(ReplaceTest, ReplacesAMachineLostAfterDown) {
  harness.up();
  harness.down();
  lose(node(2));
  // Only an `up` confirms that the last member to stop still has its data.
  EXPECT_EQ(reason_of(replace(2)), Reason::RemovalMayLoseData);
  ASSERT_TRUE(harness.up().error);
  EXPECT_EQ(reason_of(replace(1)), Reason::RemovalMayLoseData);
  ASSERT_EQ(error_of(replace(2)), "");
  harness.provider.fail(node(2), 0);
  EXPECT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(members(), "sw1 sw2 sw3");
}

TEST_F(ReplaceTest, ReplacesAMachineLostBeforeDown) {
  harness.up();
  harness.power_off(3);
  ASSERT_TRUE(harness.down().error);
  EXPECT_EQ(reason_of(replace(1)), Reason::RemovalMayLoseData);
  ASSERT_EQ(error_of(replace(3)), "");
  EXPECT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(members(), "sw1 sw2 sw3");
}

TEST_F(ReplaceTest, RequiresLoseAfterForTheLastMemberToStop) {
  harness.up();
  harness.down();
  const Seqno left = harness.agent(2).database.seqno;
  lose(node(1));
  ASSERT_TRUE(harness.up().error);
  EXPECT_THAT(error_of(replace(1)), HasSubstr("--lose-after " + std::to_string(left)));
  EXPECT_EQ(reason_of(replace(1, left + 1)), Reason::RemovalLosesData);
  ASSERT_EQ(error_of(replace(1, left)), "");

  harness.provider.fail(node(1), 0);
  EXPECT_EQ(reason_of(harness.up()), Reason::BelowHighWaterMark);
  EXPECT_EQ(error_of(harness.run(UpRequest{.lose_after = left})), "");
  EXPECT_EQ(members(), "sw1 sw2 sw3");
}

TEST_F(ReplaceTest, RefusesWithoutAnApprovalOrWithAnotherAccount) {
  harness.up();
  harness.config().capabilities.billed = true;
  EXPECT_EQ(reason_of(replace(2)), Reason::OrderNotApproved);
  ASSERT_TRUE(harness.provider.destroy(node(2), ""));  // The agent keeps running.
  EXPECT_EQ(reason_of(operate(RemoveParams{.nodes = {node(2)}})), Reason::WrongAccount);
}

TEST_F(ReplaceTest, AnExistingHostNeedsAnUnusedAddressInThePrivateNetwork) {
  Config& config = harness.config();
  config.capabilities.manages_machines = false;
  config.private_subnet = "10.77.0.0/24";
  for (NodeConfig& host : config.nodes)
    host.address = host.private_address = "10.77.0.1" + host.name.value.substr(2);
  harness.up();
  const auto with = [&](const char* host) { return operate(ReplaceParams{{node(2)}, {host}}); };
  EXPECT_EQ(reason_of(replace(2)), Reason::InvalidNewHost);
  for (const char* host : {"10.77.0.13", "192.0.2.1", "d.example.com", "-oX=10.77.0.14"})
    EXPECT_EQ(reason_of(with(host)), Reason::InvalidNewHost) << host;
  config.host_keys = {{"d.example.com", "ssh-ed25519 AAAA"}};
  EXPECT_EQ(reason_of(with("e.example.com=10.77.0.14")), Reason::SshHostKeyNotPinned);
  const View view = with("d.example.com=10.77.0.14");
  ASSERT_EQ(error_of(view), "");
  EXPECT_EQ(view.nodes.back().new_address, "d.example.com");
}

}  // namespace replace_test
}  // namespace skep::coordinator
