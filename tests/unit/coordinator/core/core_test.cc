// Tests bring-up, teardown and failure handling of the core, with fake agents and a fake provider.

#include "coordinator/core/core.h"

#include <gmock/gmock.h>

#include <algorithm>

#include "common/reasons/policy.h"
#include "common/reasons/preconditions.h"
#include "common/reasons/storage.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/fleet.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace core_test {

using protocol::Stage;
using testing::Contains;
using testing::HasSubstr;
using testing::IsSupersetOf;
using testing::Not;
using testing::SizeIs;

TEST(ClonedNodeTest, RefusesNodeWhoseKeyIsUsedByTwoMachines) {
  Now now{.tick = Tick(Duration(1'000'000)), .utc = Utc(Duration(1'000'000))};
  Core core(three_nodes(), WatchRequest{}, ClusterState{}, Keyring{}, "1", now);
  core.handle(MessageReceived{node(2), protocol::Hello{.node = node(2), .boot_id = "one"}}, now);
  for (std::uint64_t beat = 1; beat < 10; ++beat) {
    now.tick += kHeartbeatInterval;
    now.utc += kHeartbeatInterval;
    for (const char* boot : {"one", "two"}) {
      core.handle(MessageReceived{node(2), protocol::Health{.boot_id = boot, .sequence = beat}},
                  now);
    }
  }
  const NodeView node_view = core.view(now).nodes[1];
  EXPECT_EQ(node_view.condition, NodeCondition::Refused);
  EXPECT_THAT(node_view.condition_message, HasSubstr("two machines are connected as sw2"));
  EXPECT_THAT(node_view.condition_message,
              HasSubstr("disable --now skep-agent docker.socket docker`"));
}

class CoreTest : public testing::Test {
 protected:
  static std::vector<Stage> stages(const View& view) {
    std::vector<Stage> all;
    for (const NodeView& node_view : view.nodes) all.push_back(node_view.stage);
    return all;
  }

  static std::string failure(const View& view) {
    if (!view.error) return "";
    EXPECT_NE(view.error->reason, Reason::None) << view.error->message;
    return view.error->message;
  }

  void expect_serving(const View& view) {
    EXPECT_EQ(failure(view), "");
    EXPECT_EQ(stages(view), std::vector(view.nodes.size(), Stage::Serving));
    EXPECT_TRUE(view.serving);
  }

  /// Checks that no bootstrap, database or machine was duplicated.
  void expect_no_duplicates() {
    for (const auto& [epoch, bootstraps] : harness.cluster.bootstraps)
      EXPECT_EQ(bootstraps, 1) << "epoch " << epoch;
    EXPECT_EQ(harness.cluster.histories, 1);
    EXPECT_EQ(harness.provider.created(), static_cast<int>(harness.config().nodes.size()));
  }

  std::vector<LedgerEvent> events(EventKind kind) {
    std::vector<LedgerEvent> found;
    for (const LedgerEvent& event : harness.ledger().events({}, 100'000)) {
      if (event.kind == kind) found.push_back(event);
    }
    return found;
  }

  BringUp harness;
};

TEST_F(CoreTest, BringsThreeNodesFromNothingToServing) {
  const View view = harness.up();

  expect_serving(view);
  expect_no_duplicates();
  EXPECT_EQ(harness.cluster.swarms_created, 1);
  EXPECT_EQ(harness.cluster.networks_created, 1);
  EXPECT_EQ(view.state_uuid, harness.cluster.uuid);
  EXPECT_FALSE(view.critical_path.empty());
  EXPECT_GT(view.changes, 0U);
}

TEST_F(CoreTest, RefusesDownIfConfigOmitsANodeThatWasNotAdopted) {
  harness.up();
  ASSERT_TRUE(harness.ledger().put({{fact::kNotAdopted.of(NodeId("sw9")), true}}));
  EXPECT_THAT(failure(harness.down()), HasSubstr("does not list sw9"));
  EXPECT_FALSE(harness.ledger().has(fact::kDown));
  EXPECT_TRUE(harness.agent(1).database.primary);
}

TEST_F(CoreTest, BringsUpOtherClusterSizes) {
  for (const int count : {1, 2, 4, 5}) {
    Config config = three_nodes();
    config.nodes.clear();
    for (int i = 1; i <= count; ++i) config.nodes.push_back({.name = node(i)});
    BringUp other(config);
    const View view = other.up();
    EXPECT_EQ(failure(view), "") << count;
    EXPECT_EQ(stages(view), std::vector(view.nodes.size(), Stage::Serving)) << count;
  }
}

TEST_F(CoreTest, UpOnServingClusterChangesNothingWithinFourSeconds) {
  harness.up();
  harness.advance(Duration(10'000));
  const std::size_t intents = harness.ledger().intents().size();

  const View view = harness.up();

  expect_serving(view);
  EXPECT_EQ(view.changes, 0U);
  EXPECT_LT(view.elapsed, Duration(4'000));
  EXPECT_GT(view.observations, 0U);
  EXPECT_EQ(harness.ledger().intents().size(), intents);
}

TEST_F(CoreTest, SlowNodeDelaysOthersOnlyAtAGate) {
  harness.agent(3).set_duration("packages", Duration(60'000));

  const View view = harness.up();

  expect_serving(view);
  const auto ready_at = [&](int number, const std::string& reconciler) {
    for (const LedgerEvent& event : events(EventKind::ReconcilerReady)) {
      if (event.node == node(number) && event.reconciler == reconciler) return event.at;
    }
    return Utc{};
  };
  EXPECT_LT(ready_at(1, "position"), ready_at(3, "packages"));
  EXPECT_LT(ready_at(2, "position"), ready_at(3, "packages"));
  EXPECT_GT(ready_at(1, "consul"), ready_at(3, "position"));
  EXPECT_LT(ready_at(1, "position") - ready_at(2, "position"), Duration(2'000));
}

TEST_F(CoreTest, GateNamesTheNodeItWaitsFor) {
  harness.agent(3).set_duration("packages", Duration(600'000));

  const View view = harness.run(UpRequest{}, Duration(40'000));

  EXPECT_EQ(view.nodes[0].gate, Reason::AwaitingConsulServers);
  EXPECT_EQ(view.nodes[0].why.reason, Reason::AwaitingConsulServers);
  EXPECT_EQ(view.nodes[0].activity,
            "waiting for the Consul servers: 2 of 3 ready, sw3 is still being prepared");
  EXPECT_EQ(view.nodes[2].activity, "packages: checking");
}

TEST_F(CoreTest, ObservingWritesNothing) {
  harness.up();
  harness.advance(Duration(5'000));

  const View view = harness.observe();

  expect_serving(view);
  EXPECT_EQ(harness.writes(), 0U);
  EXPECT_LT(view.elapsed, Duration(3'000));
}

TEST_F(CoreTest, ObservingBeforeFirstUpPlansAllMachines) {
  const View view = harness.observe();

  EXPECT_EQ(harness.writes(), 0U);
  EXPECT_EQ(stages(view), std::vector(3, Stage::Ordered));
  EXPECT_THAT(view.plan[0].target, HasSubstr("sw1 sw2 sw3"));
  EXPECT_EQ(view.plan[0].action, PlanAction::Create);
}

TEST_F(CoreTest, ObservingReportsLostNodeAndLastSeenTime) {
  harness.up();
  harness.power_off(2);
  harness.advance(Duration(60'000));

  const View view = harness.observe();

  EXPECT_EQ(view.nodes[1].condition, NodeCondition::Lost);
  ASSERT_TRUE(view.nodes[1].last_seen);
  EXPECT_GE(*view.nodes[1].last_seen, Duration(60'000));
  EXPECT_EQ(view.nodes[0].stage, Stage::Serving);
  EXPECT_FALSE(view.nodes[1].why.explanation.fix.empty());
}

TEST_F(CoreTest, UpStartsStoppedMachineInsteadOfCreatingAnother) {
  harness.up();
  harness.power_off(2);
  harness.advance(Duration(10'000));

  const View view = harness.up();

  expect_serving(view);
  expect_no_duplicates();
  EXPECT_EQ(harness.cluster.bootstraps.size(), 1U);
}

TEST_F(CoreTest, UpAfterDownBootstrapsFromLastStoppedMember) {
  harness.up();

  const View down = harness.down();

  EXPECT_EQ(failure(down), "");
  EXPECT_TRUE(down.down);
  EXPECT_EQ(harness.ledger().get(fact::kLastStoppedNode), NodeId("sw1"));
  EXPECT_EQ(harness.ledger().get(fact::kLastStoppedPosition).uuid, harness.cluster.uuid);
  EXPECT_EQ(harness.observe().nodes[0].condition, NodeCondition::Stopped);

  expect_serving(harness.up());
  expect_no_duplicates();
  EXPECT_EQ(harness.cluster.bootstraps.size(), 2U);
  EXPECT_EQ(harness.cluster.swarms_created, 2);
  const auto bootstraps = harness.ledger().intents(IntentKind::Bootstrap);
  ASSERT_THAT(bootstraps, SizeIs(2));
  EXPECT_EQ(bootstraps[0].node, node(1));
  EXPECT_EQ(bootstraps[0].as<BootstrapIntent>(), BootstrapIntent{.epoch = 1});
  EXPECT_EQ(bootstraps[1].as<BootstrapIntent>().epoch, 2U);
  EXPECT_EQ(bootstraps[1].as<BootstrapIntent>().from.value().uuid, harness.cluster.uuid);
}

TEST_F(CoreTest, DownWithALedgerFromBeforeTheLastUpFails) {
  harness.up();
  harness.down();
  const Facts old = harness.ledger().facts();
  expect_serving(harness.up());
  ASSERT_TRUE(harness.ledger().put(old.to_updates()));

  const View view = harness.down();

  ASSERT_TRUE(view.error);
  EXPECT_EQ(view.error->reason, Reason::LedgerOutdated);
  EXPECT_TRUE(harness.agent(1).database.primary);
  EXPECT_FALSE(harness.observe().down);
}

TEST_F(CoreTest, DownDoesNotTakeTheLedgersWordForIt) {
  harness.up();
  ASSERT_TRUE(harness.ledger().put({{fact::kDown, DownState::Done}}));
  EXPECT_THAT(failure(harness.down()), HasSubstr("its member is running"));

  for (int number = 1; number <= 3; ++number) harness.agent(number).drop_messages(1'000'000);
  EXPECT_THAT(failure(harness.down()), HasSubstr("cannot be reached to confirm it"));
}

TEST_F(CoreTest, RepeatedDownSucceedsIfEachNodeIsStoppedOrOff) {
  harness.up();
  harness.down();
  harness.power_off(3);
  EXPECT_EQ(failure(harness.down()), "");
}

// Up to Skep 1.1, a request to the service could store it. Agents now refuse every spec with it.
TEST_F(CoreTest, DropsAStoredOptionThatSwitchesOffAuthentication) {
  harness.up();
  protocol::ServerSettings server = harness.ledger().get(fact::kServerSettings);
  server.settings = {"max_connections=9", "skip_grant_tables"};
  ASSERT_TRUE(harness.ledger().put(
      {{fact::kServerSettings, server}, {fact::kNodeSettings.of(node(2)), server}}));

  harness.run(WatchRequest{}, Duration(10'000));

  const NodeId second = node(2);  // A key refers to its node.
  for (const auto key : {fact::kServerSettings, fact::kNodeSettings.of(second)})
    EXPECT_THAT(harness.ledger().get(key).settings, testing::ElementsAre("max_connections=9"));
  EXPECT_THAT(events(EventKind::SettingsChanged).back().message, HasSubstr("skip_grant_tables"));
}

TEST_F(CoreTest, UpThatKeepsTheConfigLeavesSettingsAndNodesAlone) {
  harness.config().galera.settings = {"max_connections=9"};
  harness.up();
  // The applied configuration lacks the options of galera.config_file.
  harness.config().galera.settings = {};
  harness.config().nodes.pop_back();

  expect_serving(harness.run(UpRequest{.keeps_config = true}));
  harness.down();
  expect_serving(harness.run(UpRequest{.keeps_config = true}));

  EXPECT_THAT(harness.ledger().get(fact::kServerSettings).settings, SizeIs(1));
  EXPECT_FALSE(harness.ledger().has(fact::kLastOperation));
}

TEST_F(CoreTest, DownNamesUnreachableNode) {
  harness.up();
  harness.power_off(3);
  harness.advance(Duration(10'000));

  const View view = harness.down();

  EXPECT_THAT(failure(view), HasSubstr("cannot reach sw3"));
  EXPECT_EQ(view.failed_node, "sw3");
  EXPECT_FALSE(harness.agent(1).database.running);

  expect_serving(harness.up());
  expect_no_duplicates();
}

TEST_F(CoreTest, DownSucceedsAfterRefusedBringUp) {
  harness.agent(1).refuse("packages");
  EXPECT_TRUE(harness.up().error);

  const View view = harness.down();

  EXPECT_EQ(failure(view), "");
  EXPECT_TRUE(view.down);
}

TEST_F(CoreTest, TornDownNodeIsShownAsEnrolled) {
  harness.up();

  const View view = harness.down();

  for (const NodeView& node_view : view.nodes)
    EXPECT_EQ(node_view.stage, Stage::Enrolled) << node_view.name.value;
  const auto events = harness.ledger().events(node(1), 1);
  ASSERT_THAT(events, SizeIs(1));
  EXPECT_NE(events[0].message, "networked");
}

TEST_F(CoreTest, DownSucceedsBeforeFirstUp) {
  const View view = harness.run(DownRequest{}, Duration(60'000));

  EXPECT_EQ(failure(view), "");
  EXPECT_TRUE(view.down);
  EXPECT_EQ(view.elapsed, Duration(0));
  expect_serving(harness.up());
}

TEST_F(CoreTest, PurgeAndWipeFinishImmediatelyBeforeFirstUp) {
  const View view = harness.run(DownRequest{.purge = true, .wipe_data = true});

  EXPECT_EQ(failure(view), "");
  EXPECT_EQ(view.elapsed, Duration(0));
}

TEST_F(CoreTest, UpAfterWipeCreatesNewDatabase) {
  harness.up();
  EXPECT_EQ(failure(harness.run(DownRequest{.wipe_data = true})), "");

  expect_serving(harness.up());

  EXPECT_EQ(harness.cluster.histories, 2);
  for (const auto& [epoch, bootstraps] : harness.cluster.bootstraps) EXPECT_EQ(bootstraps, 1);
}

TEST_F(CoreTest, UninstallForgetsTheDataOnlyOnceEveryNodeIsErased) {
  harness.up();
  harness.down();
  const std::vector<NodeId> all{node(1), node(2), node(3)};
  harness.run(RecordRequest{.uninstalled = all});
  harness.run(RecordRequest{.wiped = true, .uninstalled = {node(1), node(2)}});
  EXPECT_TRUE(harness.ledger().has(fact::kUninstalled.of(node(3))));
  EXPECT_TRUE(harness.ledger().has(fact::kStateUuid));

  harness.run(RecordRequest{.wiped = true, .uninstalled = all});
  EXPECT_FALSE(harness.ledger().has(fact::kStateUuid));
}

TEST_F(CoreTest, CanWipeAfterPlainDown) {
  harness.up();
  harness.down();
  const View wiped = harness.run(DownRequest{.wipe_data = true});
  EXPECT_EQ(failure(wiped), "");
  EXPECT_EQ(harness.agent(1).database.data, protocol::DataState::Empty);
  // Repeating the wipe sends no new spec.
  const std::uint64_t generation = harness.agent(1).persistent_state().generation;
  EXPECT_EQ(failure(harness.run(DownRequest{.wipe_data = true})), "");
  EXPECT_EQ(harness.agent(1).persistent_state().generation, generation);

  expect_serving(harness.up());
  EXPECT_EQ(harness.cluster.histories, 2);
}

TEST_F(CoreTest, UpNamesNodeThatBlocksUnfinishedDown) {
  harness.up();
  harness.power_off(3);
  harness.provider.fail(node(3), 1'000'000);
  harness.advance(Duration(10'000));
  harness.down();
  EXPECT_EQ(harness.up().failed_node, "sw3");
}

TEST_F(CoreTest, InterruptedWipeIsNotResumedImplicitly) {
  harness.up();
  harness.run(DownRequest{.wipe_data = true}, Duration(300));
  ASSERT_EQ(harness.ledger().get(fact::kDownWipesData), true);

  expect_serving(harness.up());

  EXPECT_EQ(harness.cluster.histories, 1);
}

TEST_F(CoreTest, InterruptedPurgeIsNotResumedImplicitly) {
  harness.up();
  harness.run(DownRequest{.purge = true}, Duration(300));
  ASSERT_EQ(harness.ledger().get(fact::kDownPurges), true);

  EXPECT_EQ(failure(harness.down()), "");

  EXPECT_FALSE(harness.ledger().has(fact::kPurgedIncarnation));
}

TEST_F(CoreTest, LastUsableMemberGetsNoPermit) {
  harness.cluster.reports_roles = true;
  harness.up();
  harness.agent(2).usability = harness.agent(3).usability = protocol::Usability::ReadOnly;
  harness.agent(1).request_permit("engine");
  EXPECT_THAT(failure(harness.up()), HasSubstr("needs a permit"));
  EXPECT_THAT(harness.ledger().intents(IntentKind::Permit), SizeIs(0));
}

TEST_F(CoreTest, ABrokenOverlayHoldsBackOnlyRestartsThatCannotRepairIt) {
  harness.cluster.reports_roles = true;
  harness.up();
  harness.agent(2).preconditions.unmet = {
      {.reason = Reason::GaleraPortsBlocked, .prevents = protocol::Prevents::Restart}};
  harness.agent(3).preconditions = harness.agent(2).preconditions;
  harness.run(UpRequest{}, Duration(10'000));
  harness.agent(2).request_permit("consul");
  harness.agent(3).request_permit("swarm");
  harness.run(UpRequest{}, Duration(20'000));
  const auto permits = harness.ledger().intents(IntentKind::Permit);
  ASSERT_THAT(permits, SizeIs(1));
  EXPECT_EQ(permits[0].node, node(3));
}

TEST_F(CoreTest, UpFailsWithoutAUsableWriter) {
  EXPECT_FALSE(harness.up().writer.empty());
  for (int i = 1; i <= 3; ++i) harness.agent(i).usability = protocol::Usability::RejectsQueries;
  EXPECT_THAT(failure(harness.up()), HasSubstr("cannot use the writer"));
}

TEST_F(CoreTest, PermitOfRemovedNodeDoesNotBlockOthers) {
  harness.cluster.reports_roles = true;
  harness.up();
  ASSERT_TRUE(harness.ledger().begin(
      {.node = node(3), .params = PermitIntent{7, ReconcilerName("engine")}}));
  harness.power_off(3);
  harness.config().nodes.pop_back();
  ASSERT_EQ(failure(harness.run(UpRequest{.confirmed_removals = {node(3)}})), "");
  harness.agent(1).request_permit("engine");
  // The fake keeps asking even after it gets the permit.
  EXPECT_THAT(failure(harness.up()), HasSubstr("needs a permit"));
  const auto permits = harness.ledger().intents(IntentKind::Permit);
  ASSERT_THAT(permits, SizeIs(2));
  EXPECT_EQ(permits[0].state, IntentState::Failed);
  EXPECT_EQ(permits[1].node, node(1));
}

TEST_F(CoreTest, RetriesInterruptedFirstBootstrapOnSameNode) {
  harness.agent(1).crash_during_bootstrap();
  // The power returns before the provider notices.
  const View view = harness.up();

  expect_serving(view);
  EXPECT_EQ(harness.cluster.bootstraps, (std::map<Epoch, int>{{1, 1}, {2, 1}}));
  const auto bootstraps = harness.ledger().intents(IntentKind::Bootstrap);
  ASSERT_THAT(bootstraps, SizeIs(2));
  EXPECT_EQ(bootstraps[0].state, IntentState::Failed);
  EXPECT_EQ(bootstraps[1].node, node(1));
  EXPECT_EQ(bootstraps[1].as<BootstrapIntent>(), BootstrapIntent{.epoch = 2});
}

TEST_F(CoreTest, RefusesToBootstrapIfANodeHasForeignData) {
  harness.agent(2).database.data = protocol::DataState::HasState;
  harness.agent(2).database.uuid = "99999999-7b1e-11f0-9d55-000000000000";
  harness.agent(2).database.seqno = 7;

  const View view = harness.up();

  ASSERT_TRUE(view.error);
  EXPECT_EQ(view.error->code, Code::Refused);
  EXPECT_THAT(failure(view), HasSubstr("unknown database on sw2"));
  EXPECT_EQ(view.failed_node, "sw2");
  EXPECT_EQ(harness.cluster.histories, 0);
}

TEST_F(CoreTest, UuidMismatchNamesTheNodeWithTheData) {
  harness.up();
  harness.down();
  harness.agent(3).database.uuid = "99999999-7b1e-11f0-9d55-000000000000";

  const View view = harness.up();

  EXPECT_THAT(failure(view), HasSubstr("the data on sw3 (99999999"));
  EXPECT_EQ(view.failed_node, "sw3");
}

TEST_F(CoreTest, OtherNodesAdvanceToGateWhenOneIsRefused) {
  harness.agent(3).refuse("engine");

  const View view = harness.up();

  ASSERT_TRUE(view.error);
  EXPECT_EQ(view.error->code, Code::Refused);
  EXPECT_EQ(view.failed_node, "sw3");
  EXPECT_EQ(view.nodes[2].condition, NodeCondition::Refused);
  EXPECT_EQ(view.nodes[0].stage, Stage::Prepared);
  EXPECT_EQ(view.nodes[1].stage, Stage::Prepared);
}

TEST_F(CoreTest, ViewCarriesExplanationOfRefusal) {
  harness.agent(3).refuse("engine", "no usable disk",
                          {.cause = "The disk contains data.",
                           .evidence = {"/dev/vdb  ext4 \"backup\"", "/dev/vda holds /"},
                           .fix = {"empty it by hand"}});

  const View view = harness.up();

  EXPECT_EQ(failure(view), "engine: no usable disk");
  const NodeView& sw3 = view.nodes[2];
  EXPECT_EQ(sw3.condition_message, "engine: no usable disk");
  EXPECT_THAT(sw3.why.explanation.evidence, IsSupersetOf({std::string("/dev/vdb  ext4 \"backup\""),
                                                          std::string("/dev/vda holds /")}));
  EXPECT_EQ(sw3.why.reason, Reason::NoUsableDisk);
  EXPECT_EQ(sw3.why.summary, "no usable disk");
  EXPECT_EQ(view.error->reason, Reason::NoUsableDisk);
  EXPECT_EQ(sw3.why.explanation.cause, "The disk contains data.");
  EXPECT_EQ(sw3.why.impact, "No member is serving.");
  EXPECT_EQ(sw3.why.explanation.fix.front(), "empty it by hand");
}

TEST_F(CoreTest, PersistentFailureEndsUpAndRetrySucceedsAfterRepair) {
  harness.agent(2).fail("packages");
  const View view = harness.up();
  ASSERT_TRUE(view.error);
  EXPECT_EQ(view.error->code, Code::TimedOut);
  EXPECT_THAT(failure(view), HasSubstr("packages"));
  EXPECT_GT(view.nodes[1].since, Duration(60'000));

  harness.agent(2).repair("packages");
  expect_serving(harness.up());
  expect_no_duplicates();
}

TEST_F(CoreTest, NodeWaitingForFailedPeersDoesNotProlongUp) {
  harness.agent(1).fail("consul");
  harness.agent(3).fail("consul");

  const View view = harness.up();

  EXPECT_THAT(failure(view), HasSubstr("consul"));
  EXPECT_EQ(view.nodes[1].activity, "consul: waiting for a leader");
  EXPECT_LT(view.elapsed, Duration(150'000));

  harness.agent(1).repair("consul");
  harness.agent(3).repair("consul");
  expect_serving(harness.up());
}

TEST_F(CoreTest, RefusesHostOfAnotherCluster) {
  harness.installer.set_owner(node(2), "ffff000011112222");

  const View view = harness.up();

  ASSERT_TRUE(view.error);
  EXPECT_EQ(view.error->code, Code::Refused);
  EXPECT_THAT(failure(view), HasSubstr("another cluster"));
  EXPECT_THAT(failure(view), HasSubstr("move .skep/ledger.db* elsewhere"));
}

TEST_F(CoreTest, RefusesWrongHostKey) {
  harness.installer.refuse(node(1));

  const View view = harness.up();

  EXPECT_THAT(failure(view), HasSubstr("host key"));
  EXPECT_EQ(view.failed_node, "sw1");
  const auto events = harness.ledger().events(node(1), 20);
  const auto logged = std::ranges::find(events, EventKind::NodeRefused, &LedgerEvent::kind);
  ASSERT_NE(logged, events.end());
  EXPECT_THAT(logged->message, HasSubstr("host key"));
}

TEST_F(CoreTest, UnreachableHostIsLoggedOnceAndFailsQuickly) {
  harness.provider.kind = kHostKind;
  harness.installer.no_route(node(2));
  std::string logged;
  harness.on_step = [&](Duration) {
    const auto failures = events(EventKind::SshFailed);
    if (logged.empty() && !failures.empty()) logged = failures.front().message;
    EXPECT_LE(failures.size(), 1U);
  };

  const View view = harness.up();

  EXPECT_THAT(logged, HasSubstr("No route to host"));
  EXPECT_THAT(failure(view), HasSubstr("No route to host"));
  EXPECT_EQ(view.error->code, Code::TimedOut);
  EXPECT_EQ(view.failed_node, "sw2");
  EXPECT_LT(view.elapsed, Duration(60'000));
  EXPECT_EQ(view.nodes[0].stage, Stage::Prepared);
  EXPECT_THAT(view.nodes[1].why.explanation.evidence,
              Contains("provider: the host's power state is unknown"));
}

TEST_F(CoreTest, BootingMachineGetsFullEnrollTimeout) {
  harness.installer.no_route(node(2));

  const View view = harness.up();

  EXPECT_EQ(view.failed_node, "sw2");
  EXPECT_THAT(failure(view), HasSubstr("No route to host"));
  EXPECT_GT(view.elapsed, kEnrollTimeout) << view.elapsed.count();
}

TEST_F(CoreTest, TargetStageAppliesOnlyBeforeBootstrap) {
  const View first = harness.run(UpRequest{.until = protocol::Stage::Prepared});

  EXPECT_FALSE(first.error);
  for (const NodeView& node : first.nodes) EXPECT_EQ(node.stage, protocol::Stage::Prepared);
  expect_serving(harness.up());
  expect_serving(harness.run(UpRequest{.until = protocol::Stage::Prepared}));
}

TEST_F(CoreTest, TimelineIgnoresWallClockJumps) {
  harness.agent(3).set_duration("packages", Duration(20'000));
  harness.on_step = [&](Duration time) {
    if (time == Duration(10'000)) harness.shift_wall_clock(-std::chrono::hours(1));
  };

  const View view = harness.up();

  expect_serving(view);
  for (const NodeView& node_view : view.nodes) {
    ASSERT_FALSE(node_view.spans.empty()) << node_view.name.value;
    EXPECT_GT(node_view.spans.back().to, Duration(20'000)) << node_view.name.value;
    for (const Span& span : node_view.spans)
      EXPECT_LE(span.from, span.to) << to_string(span.activity);
  }
}

TEST_F(CoreTest, RecoversFromLostHello) {
  harness.agent(2).drop_messages(1);

  const View view = harness.up();

  expect_serving(view);
  EXPECT_LT(view.elapsed, Duration(60'000));
}

TEST_F(CoreTest, SamplesBringLostNodeBackOnline) {
  harness.agent(3).set_duration("packages", Duration(60'000));
  harness.on_step = [&](Duration time) {
    // Drop messages for longer than kAgentSilenceTimeout, while the machine keeps running.
    if (time == Duration(20'000)) harness.agent(2).drop_messages(1'000);
    if (time == Duration(28'000)) harness.agent(2).drop_messages(0);
  };

  expect_serving(harness.up());

  EXPECT_EQ(events(EventKind::NodeLost).size(), 1U);
  EXPECT_EQ(events(EventKind::NodeEnrolled).size(), 4U);
  EXPECT_EQ(harness.ledger().intents(IntentKind::Install).size(), 3U);
}

TEST_F(CoreTest, RecoversFromLostReports) {
  bool lost = false;
  harness.on_step = [&](Duration time) {
    if (lost || time < Duration(6'000)) return;
    lost = true;
    harness.agent(1).drop_messages(12);
    harness.agent(3).drop_messages(5);
  };

  const View view = harness.up();

  expect_serving(view);
  EXPECT_LT(view.elapsed, Duration(60'000));
}

TEST_F(CoreTest, RestartedAgentsAreServingInSecondIncarnation) {
  harness.up();
  harness.down();
  harness.up();
  for (const int i : {1, 2, 3}) harness.agent(i).restart();
  harness.advance(Duration(5'000));

  expect_serving(harness.observe());
}

TEST_F(CoreTest, RestartedAgentIsServingImmediately) {
  harness.up();
  harness.advance(Duration(60'000));
  harness.agent(2).restart();
  harness.advance(Duration(1'000));

  expect_serving(harness.observe());
}

TEST_F(CoreTest, UpgradesAgentOfAnotherBuild) {
  harness.up();
  harness.agent(2).version = "0";

  expect_serving(harness.up());

  EXPECT_EQ(harness.agent(2).version, "1");
}

TEST_F(CoreTest, RetriesFailedAgentUpgrade) {
  harness.up();
  harness.agent(2).version = "0";
  harness.installer.fail(node(2), 1);

  expect_serving(harness.up());

  EXPECT_EQ(harness.agent(2).version, "1");
}

TEST_F(CoreTest, RefusesToRenameAHost) {
  Config& config = harness.config();
  config.capabilities.manages_machines = false;
  config.nodes[1].private_address = "10.77.0.12";
  expect_serving(harness.up());
  config.nodes[1].name = node(9);
  EXPECT_THAT(failure(harness.run(UpRequest{.confirmed_removals = {node(2)}})),
              HasSubstr("10.77.0.12 is already enrolled as sw2"));
  harness.run(WatchRequest{}, Duration(20'000));
  EXPECT_EQ(harness.agent(1).spec()->peers.size(), 3U);

  config.nodes[1].name = node(2);
  expect_serving(harness.up());
}

TEST_F(CoreTest, DetectsOutdatedLedgerDespitePendingUpgrade) {
  harness.up();
  for (int number = 1; number <= 3; ++number) harness.agent(number).version = "0";
  ASSERT_TRUE(harness.ledger().put({{fact::kEpoch, 0U}}));

  const View view = harness.up();

  ASSERT_TRUE(view.error);
  EXPECT_EQ(view.error->code, Code::Refused);
  EXPECT_THAT(failure(view), HasSubstr("this ledger is an old copy"));
}

TEST_F(CoreTest, DetectsLedgerThatLacksABootstrap) {
  harness.up();
  fakes::FakeAgent& agent = harness.agent(1);
  protocol::Assign later{.term = agent.persistent_state().term,
                         .instance = agent.persistent_state().instance,
                         .generation = agent.persistent_state().generation + 1,
                         .spec = *agent.spec()};
  later.spec.galera.epoch = 2;
  later.spec.galera.bootstrap_node = agent.node();
  agent.connect();
  agent.receive(later, {});
  ASSERT_EQ(agent.persistent_state().bootstrap_epoch, 2U);
  // The copy was made after the epoch started, but before its bootstrap.
  ASSERT_TRUE(harness.ledger().put({{fact::kEpoch, 2U}}));

  EXPECT_THAT(failure(harness.up()), HasSubstr("that bootstrap is not recorded"));

  // Starting a later epoch does not make the copy current.
  ASSERT_TRUE(harness.ledger().put({{fact::kEpoch, 3U}}));
  EXPECT_THAT(failure(harness.up()), HasSubstr("that bootstrap is not recorded"));
}

TEST_F(CoreTest, RetriesFailedOrder) {
  harness.provider.fail(node(2), 3);

  expect_serving(harness.up());
  expect_no_duplicates();
}

TEST_F(CoreTest, PollsSlowProvisioningWithoutFailing) {
  constexpr int kPolls = 200;  // At 5 s each, this exceeds kEnrollTimeout.
  harness.provider.delay_provisioning(node(2), kPolls);
  std::string shown;
  harness.on_step = [&](Duration time) {
    if (time > Duration(600'000) && shown.empty()) shown = harness.current_view().nodes[1].activity;
  };

  const View view = harness.run(UpRequest{}, Duration(2'400'000));

  expect_serving(view);
  expect_no_duplicates();
  EXPECT_EQ(shown, "guest 100001: SERVICE_SETUP");
  std::size_t ordered = 0;
  for (const LedgerEvent& event : harness.ledger().events(node(2), 1'000)) {
    ordered += event.kind == EventKind::MachineOrdered ? 1U : 0U;
  }
  EXPECT_EQ(ordered, 1U);
}

TEST_F(CoreTest, RestartsNodeThatLosesPowerDuringBringUp) {
  bool cut = false;
  harness.on_step = [&](Duration time) {
    if (cut || time < Duration(14'000)) return;
    cut = true;
    harness.power_off(2);
  };

  expect_serving(harness.up());
  expect_no_duplicates();
}

TEST_F(CoreTest, FullPowerCutNeedsNoBootstrapIfViewIsRestored) {
  harness.up();
  for (int i = 1; i <= 3; ++i) harness.power_off(i);
  harness.advance(Duration(5'000));
  for (int i = 1; i <= 3; ++i) harness.start(i);
  harness.advance(Duration(60'000));

  const View view = harness.observe();

  expect_serving(view);
  EXPECT_EQ(harness.cluster.bootstraps.size(), 1U);
}

TEST_F(CoreTest, ResumesInterruptedUp) {
  harness.run(UpRequest{}, Duration(15'000));

  expect_serving(harness.up());
  expect_no_duplicates();
}

TEST_F(CoreTest, TeardownReportsDoNotAdvanceStageOfNextUp) {
  harness.up();
  harness.down();
  bool reached = false;
  harness.on_step = [&](Duration) {
    const auto logged = harness.ledger().events({}, 1'000);
    const auto started =
        std::ranges::find(logged, EventKind::IncarnationStarted, &LedgerEvent::kind);
    const auto created = std::find_if(started, logged.end(), [](const LedgerEvent& event) {
      return event.kind == EventKind::GateOpened && event.message == "created the overlay network";
    });
    const auto shown = std::find_if(started, logged.end(), [](const LedgerEvent& event) {
      return event.kind == EventKind::StageReached && event.message == "networked";
    });
    reached = reached || shown != logged.end();
    EXPECT_TRUE(shown == logged.end() || created != logged.end());
  };

  expect_serving(harness.up());
  EXPECT_TRUE(reached);
}

TEST_F(CoreTest, LostNodeKeepsItsLastKnownStage) {
  harness.up();
  harness.power_off(2);
  harness.advance(Duration(500));

  const View view = harness.observe();

  EXPECT_EQ(view.nodes[1].condition, NodeCondition::Lost);
  EXPECT_EQ(view.nodes[1].stage, Stage::Serving);
}

TEST_F(CoreTest, LogsEveryOpenedGate) {
  harness.up();

  EXPECT_THAT(events(EventKind::GateOpened), SizeIs(4));
  EXPECT_THAT(events(EventKind::BootstrapStarted), SizeIs(1));
}

// Crashes the coordinator after each ledger write in turn. The result must always be the same.
TEST(CoreCrashTest, UpConvergesAfterCrashAtAnyWrite) {
  BringUp reference;
  reference.up();
  const std::uint64_t writes = reference.writes();
  ASSERT_GT(writes, 15U);
  for (std::uint64_t write = 1; write <= writes; ++write) {
    SCOPED_TRACE("killed after write " + std::to_string(write));
    BringUp harness;
    harness.crash_after_write(write);
    const View view = harness.up();
    EXPECT_EQ(harness.restarts(), 1U);
    EXPECT_FALSE(view.error) << view.error->message;
    for (const NodeView& node_view : view.nodes)
      EXPECT_EQ(node_view.stage, Stage::Serving) << node_view.name.value;
    EXPECT_EQ(harness.cluster.swarms_created, 1);
    EXPECT_EQ(harness.cluster.networks_created, 1);
    EXPECT_EQ(harness.cluster.histories, 1);
    EXPECT_EQ(harness.provider.created(), 3);
    for (const auto& [epoch, bootstraps] : harness.cluster.bootstraps)
      EXPECT_EQ(bootstraps, 1) << "epoch " << epoch;
  }
}

TEST(CoreCrashTest, DownAndUpConvergeAfterCrashAtAnyWrite) {
  BringUp reference;
  reference.up();
  reference.down();
  const std::uint64_t down_writes = reference.writes();
  reference.up();
  const std::uint64_t up_writes = reference.writes();
  for (std::uint64_t write = 1; write <= down_writes + up_writes; ++write) {
    SCOPED_TRACE("killed after write " + std::to_string(write));
    BringUp harness;
    harness.up();
    if (write <= down_writes) harness.crash_after_write(write);
    // If the interrupted `down` is not repeated, `up` must finish it first.
    if (write <= down_writes && write % 2 == 0) {
      harness.run(DownRequest{}, Duration(4'000));
    } else {
      harness.down();
    }
    if (write > down_writes) harness.crash_after_write(write - down_writes);
    const View view = harness.up();
    EXPECT_FALSE(view.error) << view.error->message;
    for (const NodeView& node_view : view.nodes)
      EXPECT_EQ(node_view.stage, Stage::Serving) << node_view.name.value;
    EXPECT_EQ(harness.cluster.histories, 1);
    for (const auto& [epoch, bootstraps] : harness.cluster.bootstraps)
      EXPECT_EQ(bootstraps, 1) << "epoch " << epoch;
  }
}

}  // namespace core_test
}  // namespace skep::coordinator
