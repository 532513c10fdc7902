#include "coordinator/policy/maintenance/auto_replace.h"

#include <gmock/gmock.h>

#include "common/reasons/operations.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace auto_replace_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

const NodeId kNewMachine("sw2-gen2");

class AutoReplaceTest : public MembershipTest {
 protected:
  void SetUp() override {
    harness.config().auto_replace = {.after = 5min, .max_price = {.amount = 2'500}};
    ASSERT_EQ(error_of(harness.up()), "");
  }
  View watch(Duration time) { return harness.run(WatchRequest{}, time); }

  static std::string condition(const View& view, ReasonCode reason) {
    const auto found = std::ranges::find(view.verdict.conditions, reason, &ActiveCondition::reason);
    return found == view.verdict.conditions.end() ? "" : found->message;
  }
};

TEST_F(AutoReplaceTest, ALostMachineIsReplacedAfterTheTimeAndKept) {
  harness.agent(2).power_off();
  harness.installer.forget(node(2));  // It stays down, although the provider shows it as running.
  EXPECT_TRUE(watch(4min).operations.empty());

  const View view = watch(10min);
  EXPECT_EQ(members(), "sw1 sw2-gen2 sw3");
  EXPECT_EQ(servers(), "sw1 sw2-gen2 sw3");
  EXPECT_TRUE(harness.provider.exists(node(2)));
  EXPECT_FALSE(harness.provider.is_running(node(2)));
  EXPECT_THAT(condition(view, Reason::MachineKept), HasSubstr("was powered off"));
  EXPECT_THAT(harness.agent(1).spec()->firewall.blocked, testing::SizeIs(1));

  EXPECT_EQ(error_of(harness.up()), "");
  EXPECT_FALSE(harness.provider.is_running(node(2)));
  EXPECT_EQ(error_of(operate(RemoveParams{.nodes = {node(2)}})), "");
  EXPECT_FALSE(harness.provider.exists(node(2)));
  EXPECT_EQ(members(), "sw1 sw2-gen2 sw3");
  EXPECT_THAT(harness.agent(1).spec()->firewall.blocked, testing::IsEmpty());
}

TEST_F(AutoReplaceTest, SurvivesACrashAfterAnyWrite) {
  for (std::uint64_t write = 1; write <= 25; ++write) {
    BringUp cluster(harness.config());
    cluster.cluster.reports_roles = true;
    ASSERT_FALSE(cluster.up().error);
    cluster.power_off(2);
    cluster.crash_after_write(write);
    cluster.config().auto_replace.after = 1min;
    const View view = cluster.run(WatchRequest{}, 5min);
    ASSERT_EQ(view.operations.size(), 1U) << write;
    EXPECT_EQ(view.operations.front().state, OperationState::Succeeded) << write;
    EXPECT_EQ(cluster.provider.created(), 4) << write;
  }
}

TEST_F(AutoReplaceTest, NothingIsReplacedIfItIsOffOrTheNodeIsPausedOrTheOthersHaveNoMajority) {
  harness.power_off(2);
  harness.config().auto_replace.after = 0min;
  EXPECT_TRUE(watch(7min).operations.empty());

  harness.config().auto_replace.after = 5min;
  harness.run(PauseRequest{{node(2)}});
  EXPECT_TRUE(watch(7min).operations.empty());

  harness.power_off(3);
  EXPECT_TRUE(watch(7min).operations.empty());
}

TEST_F(AutoReplaceTest, ActsDuringAnAlterThatItsCommandFollows) {
  harness.cluster.writers = {node(1)};
  harness.agent(1).endless_tasks = {protocol::TaskKind::AlterTable};
  at_step(StepKind::AlterTable, [this] { harness.power_off(2); });
  const OperateRequest alter{.operation = AlterParams{{"shop", "orders"}, "ADD KEY (customer)"}};
  const View view = harness.run(alter, 10min);
  EXPECT_EQ(members(), "sw1 sw2-gen2 sw3");
  EXPECT_EQ(error_of(view), "");
  EXPECT_EQ(view.operations.back().kind, "alter");
  EXPECT_EQ(view.operations.back().state, OperationState::Running);
  EXPECT_THAT(harness.agent(1).tasks_run, ElementsAre(protocol::TaskKind::AlterTable));
}

TEST_F(AutoReplaceTest, ReplacesTheMachineThatBlocksAnOperation) {
  harness.power_off(2);
  EXPECT_NE(error_of(operate(RestartParams{.nodes = {node(3)}})), "");
  watch(10min);
  ASSERT_EQ(members(), "sw1 sw2-gen2 sw3");
  EXPECT_EQ(harness.ledger().get(fact::kFinishedOperations).back().title, "Restart sw3");
  EXPECT_EQ(harness.ledger().get(fact::kFinishedOperations).back().state,
            OperationState::Succeeded);
}

TEST_F(AutoReplaceTest, ReplacesAnEjectedMachineThatIsLost) {
  harness.run(OperateRequest{.operation = EjectParams{node(2), 5h}, .detach = true});
  harness.power_off(2);
  watch(10min);
  EXPECT_EQ(members(), "sw1 sw2-gen2 sw3");
  EXPECT_TRUE(harness.ledger().get(fact::kOperations).empty());
}

TEST_F(AutoReplaceTest, DoesNotProlongARepairThatBlocksWrites) {
  harness.agent(1).endless_tasks = {protocol::TaskKind::RepairTable};
  at_step(StepKind::BlockWrites, [this] { harness.power_off(2); });
  const OperateRequest repair{.operation = RepairParams{{"shop", "orders"}, node(1)}};
  EXPECT_THAT(condition(harness.run(repair, 7min), Reason::ReplacementHeld),
              HasSubstr("comes first"));
}

TEST_F(AutoReplaceTest, StopsAtTheDailyLimit) {
  harness.power_off(2);
  watch(10min);
  harness.power_off(3);
  const View view = watch(10min);
  EXPECT_EQ(view.operations.size(), 1U);
  EXPECT_THAT(condition(view, Reason::ReplacementHeld), HasSubstr("only 1 replacement"));

  harness.shift_wall_clock(24h);
  watch(10min);
  EXPECT_EQ(members(), "sw1 sw2-gen2 sw3-gen2");
}

TEST_F(AutoReplaceTest, ThePriceIsCheckedBeforeAnythingChanges) {
  harness.config().capabilities.billed = true;
  harness.provider.price = 2'501;
  harness.power_off(2);
  View view = watch(7min);
  EXPECT_TRUE(view.operations.empty());
  EXPECT_THAT(condition(view, Reason::ReplacementHeld), HasSubstr("too expensive"));

  harness.provider.price = 2'500;
  view = watch(10min);
  EXPECT_THAT(condition(view, Reason::MachineKept), HasSubstr("still billed"));
  EXPECT_EQ(harness.ledger().get(fact::kFinishedOperations).at(0).approved_orders,
            (OrderApproval{{kNewMachine, "approval of sw2-gen2"}}));
}

TEST_F(AutoReplaceTest, ANodeThatIsAddedAgainDoesNotGetTheKeptMachine) {
  harness.power_off(2);
  watch(10min);
  const std::vector<NodeConfig> nodes = harness.config().nodes;
  harness.config().nodes = {nodes[0], nodes[2]};
  ASSERT_EQ(error_of(harness.run(UpRequest{.confirmed_removals = {kNewMachine}})), "");
  harness.config().nodes = nodes;
  EXPECT_EQ(error_of(harness.up()), "");
  EXPECT_FALSE(harness.provider.is_running(node(2)));
}

TEST_F(AutoReplaceTest, TheMachineThatSkepRunsOnIsNeitherReplacedNorRemoved) {
  harness.config().own_addresses = {harness.ledger().get(fact::kPrivateAddress.of(node(2)))};
  EXPECT_EQ(reason_of(operate(ReplaceParams{.nodes = {node(2)}})), Reason::MachineRunsCoordinator);
  EXPECT_EQ(
      reason_of(operate(RemoveParams{.nodes = {node(1), node(2), node(3)}, .whole_cluster = true})),
      Reason::MachineRunsCoordinator);
  harness.power_off(2);
  EXPECT_THAT(condition(watch(7min), Reason::ReplacementHeld),
              HasSubstr("Skep itself runs on sw2"));
}

TEST(SpareHostsTest, AreTakenByZoneAndOnlyOnce) {
  Config config = three_nodes();
  config.capabilities.manages_machines = false;
  config.nodes[1].zone = "b";
  config.nodes[2].private_address = "10.0.0.2";
  config.auto_replace.spares = {{"10.0.0.1", "10.0.0.1", "a"},
                                {"10.0.0.2", "10.0.0.2", "b"},
                                {"10.0.0.3", "10.0.0.3", "b"},
                                {"db4", "10.0.0.4", "b"}};
  const Request request = WatchRequest{};
  Fleet fleet = make_fleet(config, {});
  ClusterState state;
  const auto plan = [&] {
    return plan_automatic_replacement({config, request, state, fleet, {}}, fleet.nodes[1]);
  };
  EXPECT_THAT(plan()->addresses, ElementsAre("10.0.0.3"));
  fleet.nodes[1].replacement.approving.failures = 1;
  EXPECT_THAT(plan()->addresses, ElementsAre("db4=10.0.0.4"));
  fleet.nodes[1].replacement = {};
  state.facts.apply({{fact::kKeptMachine.of("sw3"), KeptMachine{"", "10.0.0.3"}}});
  EXPECT_THAT(plan()->addresses, ElementsAre("db4=10.0.0.4"));
  config.auto_replace.spares.pop_back();
  EXPECT_THAT(plan().error().message, HasSubstr("no unused host in the zone b"));
}

class ZonesTest : public MembershipTest {
 protected:
  void set_zones(std::string_view zones) {
    harness.config().nodes.clear();
    for (const char zone : zones) {
      const auto number = static_cast<int>(harness.config().nodes.size()) + 1;
      harness.config().nodes.push_back({.name = node(number), .zone = std::string(1, zone)});
    }
  }
};

TEST_F(ZonesTest, ServersAreSpreadAndFollowAChangeOfZones) {
  harness.config().max_servers = 3;
  set_zones("aabbc");
  ASSERT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(servers(), "sw1 sw3 sw5");
  const auto segment = [&](int number) { return harness.agent(number).spec()->galera.segment; };
  EXPECT_EQ(segment(1), segment(2));
  EXPECT_NE(segment(1), segment(3));

  const std::uint32_t before = segment(5);
  set_zones("abacc");
  ASSERT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(servers(), "sw1 sw2 sw5");
  EXPECT_EQ(segment(5), before);
}

TEST_F(ZonesTest, RollingWorkFinishesAlthoughItDependsOnAZone) {
  harness.config().max_servers = 5;
  set_zones("aabbc");
  ASSERT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(error_of(operate(RestartParams{})), "");
}

TEST_F(ZonesTest, NoServerGoesDownWhileAnotherZoneLacksAVote) {
  harness.config().max_servers = 5;
  set_zones("aabbc");
  ASSERT_EQ(error_of(harness.up()), "");
  harness.agent(1).has_consul_vote = false;
  EXPECT_THAT(error_of(operate(RestartParams{.nodes = {node(3)}})),
              HasSubstr("would then depend on the zone c"));
  ASSERT_EQ(error_of(abort_operation()), "");
  EXPECT_EQ(error_of(operate(RestartParams{.nodes = {node(1)}})), "") << "that may be its repair";
}

TEST_F(ZonesTest, TheFullestZoneShrinksFirst) {
  set_zones("abcbcaa");
  ASSERT_EQ(error_of(harness.up()), "");
  harness.config().nodes.resize(3);
  track([this] { return members(); });
  ASSERT_EQ(
      error_of(harness.run(UpRequest{.confirmed_removals = {node(4), node(5), node(6), node(7)}})),
      "");
  EXPECT_EQ(history.at(1), "sw1 sw2 sw3 sw4 sw5 sw7");
}

}  // namespace auto_replace_test
}  // namespace skep::coordinator
