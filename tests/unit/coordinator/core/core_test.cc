// The core with fakes around it: bring-ups, standing clusters, downs, faults.

#include "coordinator/core/core.h"

#include <gmock/gmock.h>

#include <algorithm>

#include "coordinator/model/fleet.h"
#include "coordinator/model/limits.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace core_test {

using protocol::Stage;
using testing::Contains;
using testing::HasSubstr;
using testing::IsSupersetOf;
using testing::Not;
using testing::SizeIs;

TEST(CoreAloneTest, ANodeWhoseKeyTwoMachinesHaveIsToldNothingAndAPersonIs) {
  Now now{.tick = Tick(Duration(1'000'000)), .utc = Utc(Duration(1'000'000))};
  Core core(three_nodes(), {.kind = OperationKind::Watch}, ClusterState{}, ClusterKeys{}, "1", now);
  core.handle(MessageReceived{node(2), protocol::Hello{.node = node(2), .boot_id = "one"}}, now);
  for (std::uint64_t beat = 1; beat < 10; ++beat) {
    now.tick += kHeartbeatInterval;
    now.utc += kHeartbeatInterval;
    for (const char* boot : {"one", "two"}) {
      core.handle(MessageReceived{node(2), protocol::Health{.boot_id = boot, .sequence = beat}}, now);
    }
  }
  const NodeView node_view = core.view(now).nodes[1];
  EXPECT_EQ(node_view.condition, NodeCondition::Refused);
  EXPECT_THAT(node_view.condition_message, HasSubstr("two machines speak as sw2"));
  EXPECT_THAT(node_view.condition_message, HasSubstr("disable --now skep-agent docker.socket docker`"));
}

class CoreTest : public testing::Test {
 protected:
  static std::vector<Stage> stages(const View& view) {
    std::vector<Stage> all;
    for (const NodeView& item : view.nodes) all.push_back(item.stage);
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

  /// What may happen once only did.
  void expect_no_duplicates() {
    for (const auto& [epoch, bootstraps] : harness.cluster.bootstraps) EXPECT_EQ(bootstraps, 1) << "epoch " << epoch;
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

TEST_F(CoreTest, DownTakesNothingOffUnderAYamlThatLacksANodeOfTheLedger) {
  harness.up();
  ASSERT_TRUE(harness.ledger().put({{fact::kAgentKey.of(NodeId("sw9")), "key"}}));
  EXPECT_THAT(failure(harness.down()), HasSubstr("the ledger knows sw9"));
  EXPECT_FALSE(harness.ledger().has(fact::kDown));
  EXPECT_TRUE(harness.agent(1).database.primary);
}

TEST_F(CoreTest, ASingleNodeAndFiveComeUpToo) {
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

TEST_F(CoreTest, ChangesNothingOnAClusterThatStandsAndTakesLessThanFourSeconds) {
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

TEST_F(CoreTest, ASlowNodeHoldsNobodyUpButAtTheGate) {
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

TEST_F(CoreTest, TheGateSaysWhomItWaitsFor) {
  harness.agent(3).set_duration("packages", Duration(600'000));

  const View view = harness.run({.kind = OperationKind::Up}, Duration(40'000));

  EXPECT_EQ(view.nodes[0].gate, Reason::AwaitingConsulServers);
  EXPECT_EQ(view.nodes[0].why.reason, Reason::AwaitingConsulServers);
  EXPECT_EQ(view.nodes[0].activity,
            "waits for Consul's first leader: 2 of 3 servers there, sw3 still prepares");
  EXPECT_EQ(view.nodes[2].activity, "packages: look");
}

TEST_F(CoreTest, LooksWithoutWritingOrTellingAnything) {
  harness.up();
  harness.advance(Duration(5'000));

  const View view = harness.observe();

  expect_serving(view);
  EXPECT_EQ(harness.writes(), 0U);
  EXPECT_LT(view.elapsed, Duration(3'000));
}

TEST_F(CoreTest, ALookBeforeAnyUpSaysThatNothingIsThere) {
  const View view = harness.observe();

  EXPECT_EQ(harness.writes(), 0U);
  EXPECT_EQ(stages(view), std::vector(3, Stage::Ordered));
  EXPECT_THAT(view.plan[0].target, HasSubstr("sw1 sw2 sw3"));
  EXPECT_EQ(view.plan[0].action, PlanAction::Create);
}

TEST_F(CoreTest, ALookNamesTheNodeThatIsSilentAndWhenItWasSeen) {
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

TEST_F(CoreTest, UpStartsAMachineThatIsOffAndMakesNoSecond) {
  harness.up();
  harness.power_off(2);
  harness.advance(Duration(10'000));

  const View view = harness.up();

  expect_serving(view);
  expect_no_duplicates();
  EXPECT_EQ(harness.cluster.bootstraps.size(), 1U);
}

TEST_F(CoreTest, DownStopsMembersInTurnAndUpSeedsFromTheLastOne) {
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

TEST_F(CoreTest, DownNamesTheNodeThatDidNotHearOfIt) {
  harness.up();
  harness.power_off(3);
  harness.advance(Duration(10'000));

  const View view = harness.down();

  EXPECT_THAT(failure(view), HasSubstr("sw3 did not hear of it"));
  EXPECT_EQ(view.failed_node, "sw3");
  EXPECT_FALSE(harness.agent(1).database.running);

  expect_serving(harness.up());
  expect_no_duplicates();
}

TEST_F(CoreTest, DownEndsWellWhereANodeIsRefusedOnTheWayUp) {
  harness.agent(1).refuse("packages");
  EXPECT_TRUE(harness.up().error);

  const View view = harness.down();

  EXPECT_EQ(failure(view), "");
  EXPECT_TRUE(view.down);
}

TEST_F(CoreTest, ANodeWhoseLayersAreOffIsNotShownAsNetworked) {
  harness.up();

  const View view = harness.down();

  for (const NodeView& item : view.nodes) EXPECT_EQ(item.stage, Stage::Enrolled) << item.name.value;
  const auto events = harness.ledger().events(node(1), 1);
  ASSERT_THAT(events, SizeIs(1));
  EXPECT_NE(events[0].message, "networked");
}

TEST_F(CoreTest, DownEndsAtOnceWhereNothingWasEverBroughtUp) {
  const View view = harness.run({.kind = OperationKind::Down}, Duration(60'000));

  EXPECT_EQ(failure(view), "");
  EXPECT_TRUE(view.down);
  expect_serving(harness.up());
}

TEST_F(CoreTest, DownCanWipeAndTheNextUpBeginsAnew) {
  harness.up();
  EXPECT_EQ(failure(harness.run({.kind = OperationKind::Down, .wipe_data = true})), "");

  expect_serving(harness.up());

  EXPECT_EQ(harness.cluster.histories, 2);
  for (const auto& [epoch, bootstraps] : harness.cluster.bootstraps) EXPECT_EQ(bootstraps, 1);
}

TEST_F(CoreTest, AWipeAfterADownThatKeptTheDataWipesThem) {
  harness.up();
  harness.down();
  const View wiped = harness.run({.kind = OperationKind::Down, .wipe_data = true});
  EXPECT_EQ(failure(wiped), "");
  EXPECT_EQ(harness.agent(1).database.data, protocol::DataState::Empty);
  // Once.
  const std::uint64_t generation = harness.agent(1).persistent_state().generation;
  EXPECT_EQ(failure(harness.run({.kind = OperationKind::Down, .wipe_data = true})), "");
  EXPECT_EQ(harness.agent(1).persistent_state().generation, generation);

  expect_serving(harness.up());
  EXPECT_EQ(harness.cluster.histories, 2);
}

TEST_F(CoreTest, AnUpThatWaitsForADownNamesWhoHoldsItUp) {
  harness.up();
  harness.power_off(3);
  harness.provider.fail(node(3), 1'000'000);
  harness.advance(Duration(10'000));
  harness.down();
  EXPECT_EQ(harness.up().failed_node, "sw3");
}

TEST_F(CoreTest, AWipeThatWasBrokenOffIsGoneOnWithByNobodyWhoDoesNotSayIt) {
  harness.up();
  harness.run({.kind = OperationKind::Down, .wipe_data = true}, Duration(300));
  ASSERT_EQ(harness.ledger().get(fact::kDownWipesData), true);

  expect_serving(harness.up());

  EXPECT_EQ(harness.cluster.histories, 1);
}

TEST_F(CoreTest, APurgeThatWasBrokenOffIsGoneOnWithByNobodyWhoDoesNotSayIt) {
  harness.up();
  harness.run({.kind = OperationKind::Down, .purge = true}, Duration(300));
  ASSERT_EQ(harness.ledger().get(fact::kDownPurges), true);

  EXPECT_EQ(failure(harness.down()), "");

  EXPECT_FALSE(harness.ledger().has(fact::kPurgedIncarnation));
}

TEST_F(CoreTest, APermitOfAMachineThatIsGoneKeepsNobodyFromTheNext) {
  harness.up();
  ASSERT_TRUE(
      harness.ledger().begin({.node = NodeId("sw9"), .params = PermitIntent{7, ReconcilerName("engine")}}));
  harness.agent(1).request_permit("engine");
  // It asks on whatever it gets.
  EXPECT_THAT(failure(harness.up()), HasSubstr("needs a permit"));
  const auto permits = harness.ledger().intents(IntentKind::Permit);
  ASSERT_THAT(permits, SizeIs(2));
  EXPECT_EQ(permits[0].state, IntentState::Failed);
  EXPECT_EQ(permits[1].node, node(1));
}

TEST_F(CoreTest, AFirstSeedThatIsCutHalfwayIsMendedByTheNextEpochOnTheSameNode) {
  harness.agent(1).crash_during_bootstrap();
  // Somebody gives the power back; the machine itself was never off for the provider.
  const View view = harness.up();

  expect_serving(view);
  EXPECT_EQ(harness.cluster.bootstraps, (std::map<Epoch, int>{{1, 1}, {2, 1}}));
  const auto bootstraps = harness.ledger().intents(IntentKind::Bootstrap);
  ASSERT_THAT(bootstraps, SizeIs(2));
  EXPECT_EQ(bootstraps[0].state, IntentState::Failed);
  EXPECT_EQ(bootstraps[1].node, node(1));
  EXPECT_EQ(bootstraps[1].as<BootstrapIntent>(), BootstrapIntent{.epoch = 2});
}

TEST_F(CoreTest, AForeignDatabaseHoldsTheSeedAndAPersonIsAsked) {
  harness.agent(2).database.data = protocol::DataState::HasState;
  harness.agent(2).database.uuid = "99999999-7b1e-11f0-9d55-000000000000";
  harness.agent(2).database.seqno = 7;

  const View view = harness.up();

  ASSERT_TRUE(view.error);
  EXPECT_EQ(view.error->code, Code::Refused);
  EXPECT_THAT(failure(view), HasSubstr("sw2 holds a database"));
  EXPECT_EQ(view.failed_node, "sw2");
  EXPECT_EQ(harness.cluster.histories, 0);
}

TEST_F(CoreTest, AnotherHistoryIsToldOfTheNodeThatHoldsItAndNotOfOneThatWaits) {
  harness.up();
  harness.down();
  harness.agent(3).database.uuid = "99999999-7b1e-11f0-9d55-000000000000";

  const View view = harness.up();

  EXPECT_THAT(failure(view), HasSubstr("sw3 holds 99999999"));
  EXPECT_EQ(view.failed_node, "sw3");
}

TEST_F(CoreTest, ARefusedNodeStopsThereAndTheOthersGoOnToTheirGate) {
  harness.agent(3).refuse("engine");

  const View view = harness.up();

  ASSERT_TRUE(view.error);
  EXPECT_EQ(view.error->code, Code::Refused);
  EXPECT_EQ(view.failed_node, "sw3");
  EXPECT_EQ(view.nodes[2].condition, NodeCondition::Refused);
  EXPECT_EQ(view.nodes[0].stage, Stage::Prepared);
  EXPECT_EQ(view.nodes[1].stage, Stage::Prepared);
}

TEST_F(CoreTest, WhatARefusedRoomSawMeansAndWantsStandsInItsOwnBlocks) {
  harness.agent(3).refuse("engine", "no disk that may be taken",
                        {.cause = "somebody's data.",
                         .evidence = {"/dev/vdb  ext4 \"backup\"", "/dev/vda holds /"},
                         .fix = {"empty it by hand"}});

  const View view = harness.up();

  EXPECT_EQ(failure(view), "engine: no disk that may be taken");
  const NodeView& sw3 = view.nodes[2];
  EXPECT_EQ(sw3.condition_message, "engine: no disk that may be taken");
  EXPECT_THAT(sw3.why.explanation.evidence, IsSupersetOf({std::string("/dev/vdb  ext4 \"backup\""),
                                                          std::string("/dev/vda holds /")}));
  EXPECT_EQ(sw3.why.reason, Reason::NoUsableDisk);
  EXPECT_EQ(sw3.why.summary, failure(view));
  EXPECT_EQ(view.error->reason, Reason::NoUsableDisk);
  EXPECT_EQ(sw3.why.explanation.cause, "somebody's data.");
  EXPECT_EQ(sw3.why.impact, "vega serves on 0 of 3 nodes");
  EXPECT_EQ(sw3.why.explanation.fix.front(), "empty it by hand");
}

TEST_F(CoreTest, ARoomThatFailsForLongEndsTheCommandAndUpResumesAfterTheMend) {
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

TEST_F(CoreTest, WhoWaitsForThoseThatFailHoldsTheCommandNoLonger) {
  harness.agent(1).fail("consul");
  harness.agent(3).fail("consul");

  const View view = harness.up();

  EXPECT_THAT(failure(view), HasSubstr("consul"));
  EXPECT_EQ(view.nodes[1].activity, "consul: a leader");
  EXPECT_LT(view.elapsed, Duration(150'000));

  harness.agent(1).repair("consul");
  harness.agent(3).repair("consul");
  expect_serving(harness.up());
}

TEST_F(CoreTest, AHostOfAnotherLedgerIsNotTouched) {
  harness.installer.set_owner(node(2), "ffff000011112222");

  const View view = harness.up();

  ASSERT_TRUE(view.error);
  EXPECT_EQ(view.error->code, Code::Refused);
  EXPECT_THAT(failure(view), HasSubstr("another ledger"));
  EXPECT_THAT(failure(view), HasSubstr("move .skep/ledger.db* elsewhere"));
}

TEST_F(CoreTest, AWrongHostKeyIsRefused) {
  harness.installer.refuse(node(1));

  const View view = harness.up();

  EXPECT_THAT(failure(view), HasSubstr("host key"));
  EXPECT_EQ(view.failed_node, "sw1");
  const auto events = harness.ledger().events(node(1), 20);
  const auto logged = std::ranges::find(events, EventKind::NodeRefused, &LedgerEvent::kind);
  ASSERT_NE(logged, events.end());
  EXPECT_THAT(logged->message, HasSubstr("host key"));
}

TEST_F(CoreTest, AHostThatSshDoesNotReachIsToldAtOnceAndHoldsNobodyForLong) {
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
              Contains("nobody but ssh says whether this host runs"));
}

TEST_F(CoreTest, AMachineThatBootsGetsItsWholeTime) {
  harness.installer.no_route(node(2));

  const View view = harness.up();

  EXPECT_EQ(view.failed_node, "sw2");
  EXPECT_THAT(failure(view), HasSubstr("No route to host"));
  EXPECT_GT(view.elapsed, kEnrollTimeout) << view.elapsed.count();
}

TEST_F(CoreTest, GoesNoFurtherThanAskedUntilSomethingWasSeeded) {
  const View first = harness.run({.kind = OperationKind::Up, .until = protocol::Stage::Prepared});

  EXPECT_FALSE(first.error);
  for (const NodeView& node : first.nodes) EXPECT_EQ(node.stage, protocol::Stage::Prepared);
  expect_serving(harness.up());
  expect_serving(harness.run({.kind = OperationKind::Up, .until = protocol::Stage::Prepared}));
}

TEST_F(CoreTest, BarsAreAsLongAsThingsTookWhateverTheClockWasSetTo) {
  harness.agent(3).set_duration("packages", Duration(20'000));
  harness.on_step = [&](Duration time) {
    if (time == Duration(10'000)) harness.shift_wall_clock(-std::chrono::hours(1));
  };

  const View view = harness.up();

  expect_serving(view);
  for (const NodeView& item : view.nodes) {
    ASSERT_FALSE(item.spans.empty()) << item.name.value;
    EXPECT_GT(item.spans.back().to, Duration(20'000)) << item.name.value;
    for (const Span& span : item.spans) EXPECT_LE(span.from, span.to) << to_string(span.activity);
  }
}

TEST_F(CoreTest, AHelloThatGotLostIsAskedFor) {
  harness.agent(2).drop_messages(1);

  const View view = harness.up();

  expect_serving(view);
  EXPECT_LT(view.elapsed, Duration(60'000));
}

TEST_F(CoreTest, ANodeWhoseWordsWereLostForAWhileIsHeardAgainByItsSamples) {
  harness.agent(3).set_duration("packages", Duration(60'000));
  harness.on_step = [&](Duration time) {
    // Longer than kLostAfter; the machine was found running again when they come through.
    if (time == Duration(20'000)) harness.agent(2).drop_messages(1'000);
    if (time == Duration(28'000)) harness.agent(2).drop_messages(0);
  };

  expect_serving(harness.up());

  EXPECT_EQ(events(EventKind::NodeLost).size(), 1U);
  EXPECT_EQ(events(EventKind::NodeEnrolled).size(), 4U);
  EXPECT_EQ(harness.ledger().intents(IntentKind::Install).size(), 3U);
}

TEST_F(CoreTest, ReportsThatGotLostAreAskedFor) {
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

TEST_F(CoreTest, AfterADownAndAnUpToo) {
  harness.up();
  harness.down();
  harness.up();
  for (const int i : {1, 2, 3}) harness.agent(i).restart();
  harness.advance(Duration(5'000));

  expect_serving(harness.observe());
}

TEST_F(CoreTest, AnAgentThatWasRestartedIsBelievedAtOnce) {
  harness.up();
  harness.advance(Duration(60'000));
  harness.agent(2).restart();
  harness.advance(Duration(1'000));

  expect_serving(harness.observe());
}

TEST_F(CoreTest, ANodeThatHasMovedGetsACertificateForItsNewAddress) {
  harness.up();
  ASSERT_TRUE(harness.ledger().put({{fact::kCertificateAddress.of(NodeId("sw2")), "10.77.0.99"}}));
  const std::size_t before = events(EventKind::CertificateSigned).size();

  expect_serving(harness.up());

  EXPECT_EQ(events(EventKind::CertificateSigned).size(), before + 1);
  EXPECT_EQ(harness.ledger().get(fact::kCertificateAddress.of(NodeId("sw2"))), "10.77.0.12");
}

TEST_F(CoreTest, AnAgentOfAnotherBuildIsInstalledAgain) {
  harness.up();
  harness.agent(2).version = "0";

  expect_serving(harness.up());

  EXPECT_EQ(harness.agent(2).version, "1");
}

TEST_F(CoreTest, AnAgentOfAnotherBuildIsInstalledAgainThoughTheLineDropsOnce) {
  harness.up();
  harness.agent(2).version = "0";
  harness.installer.fail(node(2), 1);

  expect_serving(harness.up());

  EXPECT_EQ(harness.agent(2).version, "1");
}

TEST_F(CoreTest, AHostKeepsItsNameAndIsInstalledAgainByThat) {
  Config config = three_nodes();
  config.provider = ProviderKind::Hosts;
  BringUp hosts(config);
  // It was sw9, whom the YAML does not name any more.
  ASSERT_TRUE(hosts.ledger().put({{fact::kAgentKey.of(NodeId("sw9")), "key"},
                                  {fact::kPrivateAddress.of(NodeId("sw9")), "10.77.0.12"}}));
  const std::string refused = failure(hosts.up());
  EXPECT_THAT(refused, HasSubstr("10.77.0.12 is sw9"));
  EXPECT_THAT(refused, HasSubstr("`skep replace sw9`, before it is taken out"));

  ASSERT_TRUE(hosts.ledger().put({{fact::kAgentKey.of(NodeId("sw9")), kUnset}}));
  expect_serving(hosts.up());
  // An older build let it in under both names.
  ASSERT_TRUE(hosts.ledger().put({{fact::kAgentKey.of(NodeId("sw9")), "key"}}));
  for (const int number : {1, 2, 3}) hosts.agent(number).version = "0";
  expect_serving(hosts.up());
  EXPECT_EQ(hosts.agent(2).version, "1");
}

TEST_F(CoreTest, AnOldLedgerIsToldThoughTheAgentsAreOfAnotherBuild) {
  harness.up();
  for (int number = 1; number <= 3; ++number) harness.agent(number).version = "0";
  ASSERT_TRUE(harness.ledger().put({{fact::kEpoch, 0U}}));

  const View view = harness.up();

  ASSERT_TRUE(view.error);
  EXPECT_EQ(view.error->code, Code::Refused);
  EXPECT_THAT(failure(view), HasSubstr("the ledger is an old copy"));
}

TEST_F(CoreTest, ALedgerThatKnowsOfNoSeedWhichAnAgentWasToldIsAnOldCopy) {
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
  // The copy is from between the promises of that epoch and its seed.
  ASSERT_TRUE(harness.ledger().put({{fact::kEpoch, 2U}}));

  EXPECT_THAT(failure(harness.up()), HasSubstr("knows of no seed there"));

  // It is no better for having begun another epoch since.
  ASSERT_TRUE(harness.ledger().put({{fact::kEpoch, 3U}}));
  EXPECT_THAT(failure(harness.up()), HasSubstr("knows of no seed there"));
}

TEST_F(CoreTest, AnOrderThatFailsAFewTimesIsTriedAgain) {
  harness.provider.fail(node(2), 3);

  expect_serving(harness.up());
  expect_no_duplicates();
}

TEST_F(CoreTest, AMachineThatIsBeingMadeForLongIsAskedAfterAgainAndIsNoFailure) {
  constexpr int kPolls = 200;  // of 5 s each: longer than any machine may be unreachable
  harness.provider.delay_provisioning(node(2), kPolls);
  std::string shown;
  harness.on_step = [&](Duration time) {
    if (time > Duration(600'000) && shown.empty()) shown = harness.current_view().nodes[1].activity;
  };

  const View view = harness.run({.kind = OperationKind::Up}, Duration(2'400'000));

  expect_serving(view);
  expect_no_duplicates();
  EXPECT_EQ(shown, "guest 100001: SERVICE_SETUP");
  std::size_t ordered = 0;
  for (const LedgerEvent& item : harness.ledger().events(node(2), 1'000)) {
    ordered += item.kind == EventKind::MachineOrdered ? 1U : 0U;
  }
  EXPECT_EQ(ordered, 1U);
}

TEST_F(CoreTest, ANodeThatIsCutWhileItClimbsComesBackInTheSameRun) {
  bool cut = false;
  harness.on_step = [&](Duration time) {
    if (cut || time < Duration(14'000)) return;
    cut = true;
    harness.power_off(2);
  };

  expect_serving(harness.up());
  expect_no_duplicates();
}

TEST_F(CoreTest, AllThatLosePowerComeBackWithoutASeed) {
  harness.up();
  for (int i = 1; i <= 3; ++i) harness.power_off(i);
  harness.advance(Duration(5'000));
  for (int i = 1; i <= 3; ++i) harness.start(i);
  harness.advance(Duration(60'000));

  const View view = harness.observe();

  expect_serving(view);
  EXPECT_EQ(harness.cluster.bootstraps.size(), 1U);
}

TEST_F(CoreTest, TheInterruptedRunSaysSoAndIsResumed) {
  harness.run({.kind = OperationKind::Up}, Duration(15'000));

  expect_serving(harness.up());
  expect_no_duplicates();
}

TEST_F(CoreTest, WhatWasProvedForADownIsNotShownAsAStageOfTheNextUp) {
  harness.up();
  harness.down();
  bool reached = false;
  harness.on_step = [&](Duration) {
    const auto logged = harness.ledger().events({}, 1'000);
    const auto started = std::ranges::find(logged, EventKind::IncarnationStarted, &LedgerEvent::kind);
    const auto created = std::find_if(started, logged.end(), [](const LedgerEvent& event) {
      return event.kind == EventKind::GateOpened && event.message.starts_with("networked");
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

TEST_F(CoreTest, OfANodeThatWasCutALookTellsWhereItStood) {
  harness.up();
  harness.power_off(2);
  harness.advance(Duration(500));

  const View view = harness.observe();

  EXPECT_EQ(view.nodes[1].condition, NodeCondition::Lost);
  EXPECT_EQ(view.nodes[1].stage, Stage::Serving);
}

TEST_F(CoreTest, EveryGateThatOpensIsAnEvent) {
  harness.up();

  EXPECT_THAT(events(EventKind::GateOpened), SizeIs(4));
  EXPECT_THAT(events(EventKind::BootstrapStarted), SizeIs(1));
}

// The coordinator dies after each of its ledger writes in turn; the next one ends in the same
// place.
TEST(CoreCutTest, ConvergesWhereverItIsKilled) {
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
    for (const NodeView& item : view.nodes) EXPECT_EQ(item.stage, Stage::Serving) << item.name.value;
    EXPECT_EQ(harness.cluster.swarms_created, 1);
    EXPECT_EQ(harness.cluster.networks_created, 1);
    EXPECT_EQ(harness.cluster.histories, 1);
    EXPECT_EQ(harness.provider.created(), 3);
    for (const auto& [epoch, bootstraps] : harness.cluster.bootstraps) EXPECT_EQ(bootstraps, 1) << "epoch " << epoch;
  }
}

TEST(CoreCutTest, DownAndUpConvergeWhereverTheyAreKilled) {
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
    // A `down` that was killed and never run again: `up` finishes it first.
    if (write <= down_writes && write % 2 == 0) {
      harness.run({.kind = OperationKind::Down}, Duration(4'000));
    } else {
      harness.down();
    }
    if (write > down_writes) harness.crash_after_write(write - down_writes);
    const View view = harness.up();
    EXPECT_FALSE(view.error) << view.error->message;
    for (const NodeView& item : view.nodes) EXPECT_EQ(item.stage, Stage::Serving) << item.name.value;
    EXPECT_EQ(harness.cluster.histories, 1);
    for (const auto& [epoch, bootstraps] : harness.cluster.bootstraps) EXPECT_EQ(bootstraps, 1) << "epoch " << epoch;
  }
}

}  // namespace core_test
}  // namespace skep::coordinator
