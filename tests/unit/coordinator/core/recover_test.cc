// Recovery of an outage of all members, with fakes around the core.

#include <gmock/gmock.h>

#include <algorithm>

#include "coordinator/core/core.h"
#include "coordinator/model/fleet.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/plan_bootstrap.h"
#include "coordinator/policy/plan_quorum_recovery.h"
#include "coordinator/policy/plan_recover.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace recover_test {

using protocol::Stage;
using testing::HasSubstr;

class RecoverTest : public testing::Test {
 protected:
  RecoverTest() {
    harness.up();
    cluster().uuid = harness.agent(1).database.uuid;
  }

  fakes::FakeCluster& cluster() { return harness.cluster; }
  static std::string failure(const View& view) {
    if (!view.error) return "";
    EXPECT_NE(view.error->reason, Reason::None) << view.error->message;
    return view.error->message;
  }

  /// The power of all goes and comes back; no group forms by itself.
  void power_cycle_all(std::initializer_list<int> back = {1, 2, 3}) {
    cluster().views_saved = false;
    for (const int i : {1, 2, 3}) harness.power_off(i);
    for (const int i : back) harness.start(i);
    harness.advance(Duration(20'000));
  }

  View recover(std::vector<NodeId> missing = {}, std::vector<NodeId> confirmed_off = {}) {
    return harness.run(
        {.kind = OperationKind::Recover, .missing = std::move(missing), .assume_off = std::move(confirmed_off)});
  }

  void expect_rejected(const View& view, const std::string& message) {
    EXPECT_THAT(failure(view), HasSubstr(message));
    EXPECT_EQ(harness.ledger().get(fact::kEpoch), 1U);
    EXPECT_TRUE(harness.ledger().intents(IntentKind::Recovery).empty());
    EXPECT_FALSE(view.recovering);
  }

  /// Seeded once in each epoch, one history, and the best position is where it went on from.
  void expect_serving_from(std::int64_t seqno, std::initializer_list<int> nodes = {1, 2, 3}) {
    for (const auto& [epoch, bootstraps] : cluster().bootstraps) EXPECT_EQ(bootstraps, 1) << "epoch " << epoch;
    EXPECT_EQ(cluster().histories, 1);
    for (const int i : nodes) {
      EXPECT_TRUE(harness.agent(i).database.primary) << i;
      EXPECT_EQ(harness.agent(i).database.uuid, cluster().uuid);
      EXPECT_GT(harness.agent(i).database.seqno, seqno);
    }
  }

  BringUp harness;
};

TEST_F(RecoverTest, UpRecoversByItselfFromTheHighestPositionOnceEveryNodeIsThere) {
  harness.agent(2).database.seqno += 5;
  const std::int64_t best = harness.agent(2).database.seqno;
  power_cycle_all();
  const View view = harness.up();
  EXPECT_EQ(failure(view), "");
  expect_serving_from(best);
  EXPECT_EQ(cluster().bootstraps.size(), 2U);
  ASSERT_EQ(harness.ledger().intents(IntentKind::Recovery).size(), 1U);
  EXPECT_EQ(harness.ledger().intents(IntentKind::Recovery)[0].state, IntentState::Done);
  EXPECT_EQ(harness.ledger().intents(IntentKind::Bootstrap).back().node, node(2));
}

TEST_F(RecoverTest, AMomentWithoutAPrimaryIsNoOutage) {
  cluster().views_saved = true;
  for (const int i : {1, 2, 3}) harness.power_off(i);
  for (const int i : {1, 2, 3}) harness.start(i);
  EXPECT_EQ(failure(harness.up()), "");
  EXPECT_TRUE(harness.ledger().intents(IntentKind::Recovery).empty());
}

// sw1 held the last view alone: its joiner had left in order (bank, 30 min, seed 21).
TEST_F(RecoverTest, WhereNoViewIsHeldAsAWholeNobodyWaitsForIt) {
  power_cycle_all();
  const View view = harness.up();
  EXPECT_EQ(failure(view), "");
  EXPECT_LT(view.elapsed, Duration(60'000));
}

TEST_F(RecoverTest, NobodySeedsWhileANodeIsNeitherThereNorNamed) {
  power_cycle_all({1, 2});
  harness.start(3);
  harness.agent(3).drop_messages(1'000'000);
  expect_rejected(recover(), "waits to hear sw3");
}

TEST_F(RecoverTest, WhatIsNamedAndHasNoPowerIsLeftOut) {
  const std::int64_t best = harness.agent(1).database.seqno;
  power_cycle_all({1, 2});
  const View view = recover({node(3)});
  EXPECT_EQ(failure(view), "");
  expect_serving_from(best, {1, 2});
  EXPECT_FALSE(harness.provider.is_running(node(3)));
}

TEST_F(RecoverTest, WhoWasLeftOutJoinsLaterUnlessItIsAhead) {
  power_cycle_all({1, 2});
  recover({node(3)});
  harness.start(3);
  EXPECT_EQ(failure(harness.up()), "");
  expect_serving_from(0);
  EXPECT_FALSE(harness.ledger().has(fact::kExcluded.of(NodeId("sw3"))));
}

TEST_F(RecoverTest, WhoWasLeftOutAndIsAheadJoinsNobodyAndSeedsNothing) {
  harness.agent(3).database.seqno += 4;
  power_cycle_all({1, 2});
  recover({node(3)});
  harness.start(3);
  const View view = harness.up();
  EXPECT_THAT(failure(view), HasSubstr("in no other member"));
  EXPECT_FALSE(harness.agent(3).database.primary);
  // Nor after the layers were off: the next seed is chosen among the others.
  harness.down();
  harness.run({.kind = OperationKind::Up}, Duration(400'000));
  EXPECT_NE(harness.ledger().intents(IntentKind::Bootstrap).back().node, node(3));
  EXPECT_FALSE(harness.agent(3).database.primary);
}

// The others have more by now, and still lack what it has.
TEST_F(RecoverTest, WhoIsLeftOutTwicePartedWhereItWasLeftOutFirst) {
  harness.agent(3).database.seqno += 4;
  power_cycle_all({1, 2});
  recover({node(3)});
  const auto exclusion = harness.ledger().get(fact::kExcluded.of(NodeId("sw3")));
  for (const int i : {1, 2}) harness.agent(i).database.seqno += 100;
  for (const int i : {1, 2}) harness.power_off(i);
  for (const int i : {1, 2}) harness.start(i);
  harness.advance(Duration(20'000));
  EXPECT_EQ(failure(recover({node(3)})), "");
  EXPECT_EQ(harness.ledger().get(fact::kExcluded.of(NodeId("sw3"))), exclusion);
  harness.start(3);
  EXPECT_THAT(failure(harness.up()), HasSubstr("in no other member"));
}

TEST_F(RecoverTest, WithTheDataItIsForgottenWhoWasLeftOut) {
  power_cycle_all({1, 2});
  recover({node(3)});
  EXPECT_TRUE(harness.ledger().has(fact::kExcluded.of(NodeId("sw3"))));
  harness.start(3);
  harness.run({.kind = OperationKind::Down, .wipe_data = true});
  EXPECT_FALSE(harness.ledger().has(fact::kExcluded.of(NodeId("sw3"))));
  EXPECT_FALSE(harness.ledger().has(fact::kGroupEpoch));
}

// It may have committed what nobody saw, before all lost their power.
TEST_F(RecoverTest, ADownAfterAnOutageIsNoLeaveToSeedWithoutANodeThatTheYamlLacks) {
  power_cycle_all();
  ASSERT_EQ(failure(harness.down()), "");
  ASSERT_TRUE(harness.ledger().put({{fact::kAgentKey.of(NodeId("sw4")), "one more"}}));
  EXPECT_THAT(failure(harness.up()), HasSubstr("nobody seeds: sw4 may hold the newest rows"));
}

TEST_F(RecoverTest, ADownInOrderIs) {
  ASSERT_EQ(failure(harness.down()), "");
  ASSERT_TRUE(harness.ledger().put({{fact::kAgentKey.of(NodeId("sw4")), "one more"}}));
  EXPECT_EQ(failure(harness.up()), "");
}

// "sw22" for sw2: the one that runs, and may hold the newest rows, is not asked.
TEST_F(RecoverTest, NothingIsRecoveredUnderAYamlThatMisspellsANode) {
  power_cycle_all({2});
  ASSERT_TRUE(harness.ledger().put({{fact::kAgentKey.of(NodeId("sw22")), "one more"}}));
  expect_rejected(recover({node(1), node(3)}), "the ledger knows sw22, which");
}

TEST_F(RecoverTest, WhoIsNamedAndSpeaksTakesPart) {
  power_cycle_all();
  expect_rejected(recover({node(3)}), "its agent speaks");
}

TEST_F(RecoverTest, ASilentMachineThatRunsWantsAPersonsWord) {
  power_cycle_all({1, 2});
  harness.start(3);
  harness.agent(3).drop_messages(1'000'000);
  expect_rejected(recover({node(3)}), "--assume-off sw3");
  const View view = recover({node(3)}, {node(3)});
  EXPECT_EQ(failure(view), "");
}

TEST_F(RecoverTest, ForAMajorityNothingButTheProvidersWordWillDo) {
  power_cycle_all({1});
  for (const int i : {2, 3}) {
    harness.start(i);
    harness.agent(i).drop_messages(1'000'000);
  }
  expect_rejected(recover({node(2), node(3)}, {node(2), node(3)}), "power it off");
}

TEST_F(RecoverTest, OfAHostOfHisOwnAPersonIsTheProvider) {
  Config config = three_nodes();
  config.provider = ProviderKind::Hosts;
  BringUp other(config);
  other.up();
  other.cluster.views_saved = false;
  for (const int i : {1, 2, 3}) other.power_off(i);
  for (const int i : {1, 2, 3}) other.start(i);
  for (const int i : {2, 3}) other.agent(i).drop_messages(1'000'000);
  Request request{.kind = OperationKind::Recover, .missing = {node(2), node(3)}};
  EXPECT_THAT(failure(other.run(request)), HasSubstr("vouch for it: --assume-off sw2"));
  request.assume_off = request.missing;
  EXPECT_EQ(failure(other.run(request)), "");
}

// Its layers never come off, and the recovery that leaves it out would wait for that.
TEST_F(RecoverTest, WhoIsGoneInTheMiddleOfADownIsNotWaitedFor) {
  harness.power_off(3);
  EXPECT_NE(failure(harness.run({.kind = OperationKind::Down})), "");
  EXPECT_THAT(failure(recover({node(3)}, {node(3)})), HasSubstr("`skep up` starts the database"));
  EXPECT_EQ(failure(harness.up()), "");
}

// Nothing can be seeded without it, and it is not gone after all.
TEST_F(RecoverTest, WhoComesBackBeforeTheSeedIsAskedToo) {
  const std::int64_t best = harness.agent(1).database.seqno;
  for (const int i : {2, 3}) {
    harness.agent(i).database.data = protocol::DataState::Empty;
    harness.agent(i).database.uuid = "00000000-0000-0000-0000-000000000000";
    harness.agent(i).database.seqno = -1;
  }
  power_cycle_all({2, 3});
  const View view = recover({node(1)});
  EXPECT_THAT(failure(view), HasSubstr("no node holds a position"));
  EXPECT_TRUE(view.recovering);
  harness.start(1);
  EXPECT_EQ(failure(harness.up()), "");
  expect_serving_from(best);
  EXPECT_FALSE(harness.ledger().has(fact::kExcluded.of(NodeId("sw1"))));
  EXPECT_EQ(harness.ledger().intents(IntentKind::Recovery)[0].state, IntentState::Failed);
}

/// Loses its power once so many seeds were begun in the recovery.
class DiesInRecoveryTest : public RecoverTest, public testing::WithParamInterface<std::size_t> {};

TEST_P(DiesInRecoveryTest, AndIsNamedThen) {
  const std::int64_t best = harness.agent(1).database.seqno;
  harness.agent(3).database.seqno += 5;
  power_cycle_all();
  harness.on_step = [this](Duration) {
    const bool started = !harness.ledger().intents(IntentKind::Recovery).empty();
    if (started && harness.ledger().intents(IntentKind::Bootstrap).size() == 1 + GetParam())
      harness.power_off(3);
  };
  EXPECT_NE(failure(recover()), "");
  harness.on_step = {};
  ASSERT_EQ(harness.ledger().intents(IntentKind::Recovery).back().state, IntentState::Open);

  EXPECT_EQ(failure(recover({node(3)})), "");
  expect_serving_from(best, {1, 2});
  EXPECT_EQ(harness.ledger().intents(IntentKind::Recovery)[0].state, IntentState::Failed);
  EXPECT_EQ(harness.ledger().intents(IntentKind::Recovery)[1].state, IntentState::Done);
  // What it alone had is not lost by itself.
  harness.start(3);
  EXPECT_THAT(failure(harness.up()), HasSubstr("in no other member"));
}

INSTANTIATE_TEST_SUITE_P(BeforeAndAfterTheSeedBegan, DiesInRecoveryTest, testing::Values(0U, 1U));

// Its change wants leave, which comes only while all others serve; and those are left out.
TEST_F(RecoverTest, WhoWaitsForWhoIsLeftOutEndsWithWords) {
  power_cycle_all({1});
  ASSERT_EQ(failure(recover({node(2), node(3)})), "");
  harness.agent(1).request_permit("engine");
  // Clients write on.
  harness.on_step = [this](Duration) { ++harness.agent(1).database.seqno; };
  EXPECT_THAT(failure(recover({node(2), node(3)})), HasSubstr("needs a permit: restart"));
}

// sw3 cannot say where it stands, and the others' group does not form without it.
TEST_F(RecoverTest, WhoStartsInVainBesideARefusedNodeHoldsTheCommandNoLonger) {
  harness.agent(3).refuse("position", "no position can be recovered");
  power_cycle_all();
  harness.on_step = [this](Duration time) {
    // It fails for 20 s, and rests for 60 s.
    const bool fails = time % Duration(80'000) < Duration(20'000);
    fails ? harness.agent(2).fail("galera") : harness.agent(2).repair("galera");
  };
  const View view = harness.up();
  EXPECT_THAT(failure(view), HasSubstr("no position can be recovered"));
  EXPECT_EQ(view.failed_node, "sw3");
}

// Nobody gets a permit while sw3 does not serve, and sw3 may wait for just that engine.
TEST_F(RecoverTest, WhatAPersonDoesAboutAnEngineThatHangsBesideAnotherOutageIsSaid) {
  harness.agent(1).request_permit("engine");
  harness.agent(3).fail("network");
  harness.agent(3).database.running = harness.agent(3).database.primary = false;
  const View view = harness.up();
  for (const std::string signal : {"TERM", "KILL"}) {
    const std::string step = "skep ssh sw1 -- pkill -" + signal + " -x mariadbd";
    EXPECT_EQ(view.error.value().reason, Reason::MemberBlocksDockerRestart);
    EXPECT_THAT(view.error->explanation.fix, testing::Contains(HasSubstr(step + "  #")));
    EXPECT_THAT(view.nodes.at(0).why.explanation.fix, testing::Contains(HasSubstr(step + "  #")));
  }
}

TEST_F(RecoverTest, WithTheMajorityConsulAndTheSwarmAreRegainedToo) {
  const std::int64_t best = harness.agent(1).database.seqno;
  power_cycle_all({1});
  EXPECT_EQ(failure(recover({node(2), node(3)})), "");
  expect_serving_from(best, {1});
  EXPECT_EQ(harness.ledger().get(fact::kQuorumRecovery), (QuorumRecoveryRequest{2, NodeId("sw1")}));
  EXPECT_EQ(harness.ledger().get(fact::kConsulRecoveryResult),
            (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Forced}));
  EXPECT_EQ(harness.ledger().get(fact::kSwarmRecoveryResult),
            (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Forced}));
  EXPECT_EQ(cluster().swarms_created, 1);

  for (const int i : {2, 3}) harness.start(i);
  EXPECT_EQ(failure(harness.up()), "");
  expect_serving_from(best);
  for (const int i : {2, 3}) {
    EXPECT_EQ(harness.agent(i).findings("consul").consul.quorum_recovery, protocol::QuorumRecovery{});
    EXPECT_EQ(harness.agent(i).findings("swarm").swarm.quorum_recovery,
              (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Rejoined}));
  }
}

TEST_F(RecoverTest, AMajorityThatIsThereIsNotGivenUp) {
  power_cycle_all({1, 2});
  EXPECT_EQ(failure(recover({node(3)})), "");
  EXPECT_FALSE(harness.ledger().has(fact::kQuorumRecovery));
  EXPECT_EQ(harness.agent(1).findings("consul").consul.quorum_recovery, protocol::QuorumRecovery{});
}

// Five are named, the last is a worker still, and two are left out: two of four are no majority.
TEST(QuorumRecoveryOrder, BeginsLateWhereANamedManagerIsAWorkerStill) {
  Config config;
  for (int i = 1; i <= 5; ++i) config.nodes.push_back({.name = node(i)});
  Fleet fleet = make_fleet(config, Tick{});
  for (const int i : {2, 4, 5}) {
    NodeState& item = *fleet.find(node(i));
    item.phase = Phase::Online;
    item.health = protocol::Health{.swarm_role = i == 5 ? protocol::SwarmRole::Worker
                                                       : protocol::SwarmRole::Manager};
    item.reconcilers["swarm"].waiting_since = Tick{};
  }
  const Request request;
  ClusterState state;
  const auto survivor = [&](Duration waited) {
    const PolicyInput input{config, request, state, fleet, {.tick = Tick{} + waited}};
    const auto planned = plan_late_quorum_recovery(input, {node(1), node(3)}, 2);
    if (!planned) return std::optional<QuorumRecoveryRequest>();
    return Facts(std::get<Put>(planned->entries.at(0)).facts).find(fact::kQuorumRecovery);
  };
  EXPECT_EQ(survivor(kPrimaryRestoreTimeout), (QuorumRecoveryRequest{2, node(2)}));
  EXPECT_EQ(survivor(kPrimaryRestoreTimeout / 2), std::nullopt)
      << "an engine that has just started may say so";

  state.apply(Put{{{fact::kQuorumRecovery, QuorumRecoveryRequest{2, NodeId("sw2")}}}});
  EXPECT_EQ(survivor(kPrimaryRestoreTimeout), std::nullopt) << "once";
  state.facts = {};

  fleet.find(node(4))->reconcilers["swarm"].waiting_since.reset();
  EXPECT_EQ(survivor(kPrimaryRestoreTimeout), std::nullopt) << "one of them has a leader";
  fleet.find(node(4))->reconcilers["swarm"].waiting_since = Tick{};

  fleet.find(node(5))->health->swarm_role = protocol::SwarmRole::Manager;
  EXPECT_EQ(survivor(kPrimaryRestoreTimeout), std::nullopt) << "three of five elect one by themselves";
}

// Whom it struck off would wait for a leader for ever.
TEST(QuorumRecoveryOrder, AKeeperThatWentOnAloneIsHeardThoughOthersWereAskedSince) {
  const Config config = three_nodes();
  Fleet fleet = make_fleet(config, Tick{});
  const Request request;
  ClusterState state;
  const PolicyInput input{config, request, state, fleet, {}};
  state.apply(Put{quorum_recovery_facts(input, {node(2), node(3)}, 2)});
  state.apply(Put{quorum_recovery_facts(input, {node(1), node(3)}, 3)});
  state.apply(Put{quorum_recovery_facts(input, {node(1), node(2)}, 4)});
  EXPECT_FALSE(end_quorum_recovery(input));

  fleet.find(node(1))->reconcilers["swarm"].report.findings.swarm.quorum_recovery = {
      2, protocol::QuorumRecoveryState::Forced};
  const auto recorded = end_quorum_recovery(input);
  ASSERT_TRUE(recorded);
  state.apply(recorded->entries.at(0));
  EXPECT_EQ(quorum_recovery_spec(state, node(2), protocol::RaftGroup::Swarm),
            (protocol::QuorumRecoverySpec{2, true}));
  EXPECT_FALSE(end_quorum_recovery(input)) << "once";
}

TEST_F(RecoverTest, NobodyEntersAnewBesideAMajorityThatCameBack) {
  ClusterState state;
  state.facts.apply({{fact::kQuorumRecovery, QuorumRecoveryRequest{7, NodeId("sw1")}},
                      {fact::kConsulRecoveryResult,
                       protocol::QuorumRecovery{7, protocol::QuorumRecoveryState::Forced}},
                      {fact::kSwarmRecoveryResult,
                       protocol::QuorumRecovery{7, protocol::QuorumRecoveryState::LeaderPresent}}});
  for (const auto layer : {protocol::RaftGroup::Consul, protocol::RaftGroup::Swarm}) {
    EXPECT_EQ(quorum_recovery_spec(state, node(1), layer).number, 7U);
    EXPECT_FALSE(quorum_recovery_spec(state, node(1), layer).rejoin);
    EXPECT_EQ(quorum_recovery_spec(state, node(2), layer).number, 0U);
  }
  // It was forced by an earlier recovery, and this node has not been back since.
  state.apply(Put{{{fact::kSwarmForcedEpoch, 5U}}});
  EXPECT_EQ(quorum_recovery_spec(state, node(2), protocol::RaftGroup::Swarm),
            (protocol::QuorumRecoverySpec{5, true}));
  EXPECT_EQ(quorum_recovery_spec(state, node(2), protocol::RaftGroup::Consul).number, 0U);
}

TEST_F(RecoverTest, WhereAPrimaryStandsThereIsNothingToRecover) {
  expect_rejected(recover(), "is Primary");
}

// It waited for ever: no recovery begins before the first seed of a round.
TEST_F(RecoverTest, WhatWasStoppedInOrderIsStartedByUp) {
  harness.run({.kind = OperationKind::Down});
  harness.run({.kind = OperationKind::Up, .until = Stage::Prepared});
  harness.power_off(1);
  EXPECT_THAT(failure(recover({node(1)})),
              HasSubstr("was stopped in order, and not started since"));
  EXPECT_TRUE(harness.ledger().intents(IntentKind::Recovery).empty());
}

TEST_F(RecoverTest, WhereItIsToAskUpOnlySaysSo) {
  Config config = three_nodes();
  config.recover = RecoveryMode::Manual;
  BringUp other(config);
  other.up();
  other.cluster.views_saved = false;
  for (const int i : {1, 2, 3}) other.power_off(i);
  const View view = other.up();
  EXPECT_THAT(failure(view), HasSubstr("skep recover"));
  EXPECT_TRUE(other.ledger().intents(IntentKind::Recovery).empty());
  EXPECT_EQ(failure(other.run({.kind = OperationKind::Recover})), "");
}

TEST_F(RecoverTest, ACutAtAnyWriteOfARegainEndsInTheSamePlace) {
  for (std::uint64_t write = 1;; ++write) {
    BringUp other;
    other.up();
    other.cluster.views_saved = false;
    for (const int i : {1, 2, 3}) other.power_off(i);
    other.start(1);
    other.advance(Duration(20'000));
    other.crash_after_write(write);
    const View view = other.run({.kind = OperationKind::Recover, .missing = {node(2), node(3)}});
    EXPECT_EQ(failure(view), "") << "cut at write " << write;
    EXPECT_EQ(other.ledger().get(fact::kSwarmRecoveryResult),
              (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Forced}));
    EXPECT_EQ(other.cluster.histories, 1);
    if (other.restarts() == 0) break;
    ASSERT_LT(write, 100U);
  }
}

TEST_F(RecoverTest, ACutAtAnyWriteEndsInTheSamePlace) {
  for (std::uint64_t write = 1;; ++write) {
    BringUp other;
    other.up();
    other.cluster.views_saved = false;
    for (const int i : {1, 2, 3}) other.power_off(i);
    for (const int i : {1, 2, 3}) other.start(i);
    other.advance(Duration(20'000));
    other.crash_after_write(write);
    EXPECT_EQ(failure(other.run({.kind = OperationKind::Recover})), "") << "cut at write " << write;
    for (const auto& [epoch, bootstraps] : other.cluster.bootstraps) {
      EXPECT_EQ(bootstraps, 1) << "epoch " << epoch << ", cut at write " << write;
    }
    EXPECT_EQ(other.cluster.histories, 1);
    if (other.restarts() == 0) break;
    ASSERT_LT(write, 100U);
  }
}

/// What the ledger and the nodes say, without a run.
class RecoveryPlanTest : public testing::Test {
 protected:
  RecoveryPlanTest() {
    state.apply(Put{{{fact::kIncarnation, 1U},
                      {fact::kQuorateGate, 1U},
                      {fact::kBootstrapGate, 1U},
                      {fact::kEpoch, 1U},
                      {fact::kStateUuid, kUuid}}});
    for (NodeState& item : fleet.nodes) {
      item.phase = Phase::Online;
      item.health.emplace();
      item.health->galera.container_running = true;
      item.non_primary_since = Tick{};
    }
  }
  PolicyInput input() const { return {config, request, state, fleet, now}; }
  void begin_without_sw3() {
    state.apply(Begin{{.params = RecoveryIntent{.epoch = 2, .excluded = {NodeId("sw3")}}}});
    state.apply(Put{{{fact::kEpoch, 2U},
                      {fact::kBootstrapGate, kUnset},
                      {fact::kExcluded.of(NodeId("sw3")), Exclusion{}}}});
  }

  /// And its node has been told.
  NodeState& begin_bootstrap_of_sw1() {
    begin_without_sw3();
    state.apply(Begin{{.node = node(1), .params = BootstrapIntent{2, Position{kUuid, 100}}}});
    NodeState& bootstrapper = fleet.nodes[0];
    bootstrapper.sent.emplace();
    bootstrapper.sent->galera.bootstrap_node = node(1);
    bootstrapper.generation_sent_at = now.tick;
    return bootstrapper;
  }

  /// As `recover --missing` does; the facts that it writes.
  FactUpdates begin_without(std::vector<NodeId> missing) {
    request = {.kind = OperationKind::Recover, .missing = missing, .assume_off = std::move(missing)};
    fleet.nodes[2].phase = Phase::Absent;
    for (NodeState& item : fleet.nodes) item.samples = 2;
    const auto started = begin_recovery(input());
    if (!started) return {};
    for (const Entry& entry : started->entries) state.apply(entry);
    fleet.nodes[2].phase = Phase::Online;
    return written_facts(*started);
  }
  void report_positions(Epoch epoch) {
    for (NodeState& item : fleet.nodes) {
      item.first_generation = 1;
      item.hello.emplace();
      for (const char* name : {"position", "consul", "swarm", "network"}) {
        ReconcilerStatus& reconciler = item.reconcilers[name];
        reconciler.ready_generation = 1;
        reconciler.report = {.reconciler = ReconcilerName(name), .state = protocol::ReconcilerState::Ready};
      }
      item.reconcilers["position"].report.findings.position = {.data = protocol::DataState::HasState,
                                                     .epoch = epoch,
                                                     .position = Position{std::string(kUuid), 100}};
    }
  }
  static void make_primary(NodeState& node) {
    node.health->galera = {.container_running = true,
                           .answered = true,
                           .state = "Synced",
                           .cluster_status = "Primary",
                           .state_uuid = kUuid,
                           .ready = true};
  }
  static bool includes(const FactUpdates& updates, const FactUpdate& update) {
    return std::ranges::find(updates, update) != updates.end();
  }
  static Exclusion diverged_at(Seqno seqno) { return {Position{kUuid, seqno}}; }
  static FactUpdates written_facts(const Decision& planned) {
    FactUpdates all;
    for (const Entry& entry : planned.entries) {
      if (const auto* put = std::get_if<Put>(&entry)) all.append(put->facts);
    }
    return all;
  }

  static constexpr const char* kUuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";
  Config config = three_nodes();
  Request request{.kind = OperationKind::Up};
  ClusterState state;
  Fleet fleet = make_fleet(config, Tick{});
  Now now{.tick = Tick(kPrimaryRestoreTimeout), .utc = {}};
};

// A YAML change waits at the engine for a member that has lost its Primary: the node counts as
// enrolled, and is alone all the same.
TEST_F(RecoveryPlanTest, AMemberThatRunsIsAloneWhateverWaitsBelowIt) {
  const auto started = begin_recovery(input());
  ASSERT_TRUE(started);
  EXPECT_EQ(started->event, EventKind::RecoveryStarted);
  config.recover = RecoveryMode::Manual;
  EXPECT_FALSE(begin_recovery(input()));
  ASSERT_TRUE(check_outage(input()));
  EXPECT_THAT(check_outage(input())->message, HasSubstr("skep recover"));
  fleet.nodes[1].health->galera.container_running = false;
  EXPECT_FALSE(check_outage(input()));
}

// Seen after a power cut of all: one member was stopped in the second in which its group formed.
TEST_F(RecoveryPlanTest, WhileMembersTellOfTwoLastViewsTheirGroupMayBeForming) {
  now.tick = Tick(kPrimaryRestoreTimeout - kUnrestorableViewTimeout - kHeartbeatInterval);
  const auto report_view = [&](NodeState& node, const protocol::SavedView& view) {
    update_node(node,
         protocol::Report{.reconciler = ReconcilerName("galera"),
                          .state = protocol::ReconcilerState::Waiting,
                          .findings = {.galera = {.restorable_view = view}}},
         now.tick);
  };
  for (NodeState& item : fleet.nodes) report_view(item, protocol::SavedView{13, "48901a98", 3});
  now.tick += kHeartbeatInterval;
  EXPECT_FALSE(begin_recovery(input()));
  report_view(fleet.nodes[0], protocol::SavedView{17, "48901a98", 3});
  EXPECT_FALSE(begin_recovery(input()));
  now.tick += kUnrestorableViewTimeout - Duration(1);
  EXPECT_FALSE(begin_recovery(input()));
  now.tick += Duration(1);
  EXPECT_TRUE(begin_recovery(input())) << "none of the two comes back as a whole";
}

// Its agent comes no further than Consul, and never to the database.
TEST_F(RecoveryPlanTest, WhatCanBeLeftOutIsSaidWhereConsulHasNoMajorityEither) {
  report_positions(1);
  now.tick = Tick(2 * kEnrollTimeout);
  fleet.nodes[0].health->galera.container_running = false;
  ReconcilerStatus& consul = fleet.nodes[0].reconcilers["consul"];
  consul.ready_generation = 0;
  consul.report.stage = Stage::Quorate;
  consul.report.state = protocol::ReconcilerState::Waiting;
  for (const std::size_t gone : {1U, 2U}) {
    fleet.nodes[gone].phase = Phase::Lost;
    fleet.nodes[gone].phase_message = "its agent is silent";
  }
  ASSERT_TRUE(check_outage(input()));
  EXPECT_THAT(check_outage(input())->message, HasSubstr("`skep recover --missing sw2 sw3"));

  // With two of three there is a leader soon, and then it goes on.
  fleet.nodes[1].phase = Phase::Online;
  EXPECT_FALSE(check_outage(input()));
}

// It was taken out of the file, and not forgotten before.
TEST_F(RecoveryPlanTest, ThatTheYamlLacksANodeIsSaidWhereAllWaitForASeed) {
  state.apply(Put{{{fact::kAgentKey.of(NodeId("sw4")), "key"}}});
  EXPECT_FALSE(begin_recovery(input()));
  ASSERT_TRUE(check_outage(input()));
  EXPECT_THAT(check_outage(input())->message, HasSubstr("rows may be on sw4"));
}

// "Too many connections" on all of them, for instance, while they serve whom they have.
TEST_F(RecoveryPlanTest, WhoTakesConnectionsAndAnswersNoneIsNotRecovered) {
  NodeState& full = fleet.nodes[1];
  protocol::Health health = *full.health;
  ++health.sequence;
  health.galera.may_serve = true;
  health.galera.phase = protocol::GaleraPhase::Unresponsive;
  health.galera.probe_error = "1040 Too many connections";
  update_node(full, health, now.tick);
  EXPECT_FALSE(begin_recovery(input()));
  EXPECT_FALSE(check_outage(input()));
  request.kind = OperationKind::Recover;
  EXPECT_FALSE(gate_recovery(input()).open);
  EXPECT_THAT(gate_recovery(input()).message, HasSubstr("1040 Too many connections"));
}

TEST_F(RecoveryPlanTest, WhileARecoveryIsOpenTheLastViewIsCountedAsBefore) {
  for (const int i : {1, 2, 3}) state.apply(Put{{{fact::kMember.of(node(i)), 1U}}});
  (void)begin_without({node(3)});
  for (const std::size_t i : {1U, 2U}) fleet.nodes[i].phase = Phase::Lost;
  request = {.kind = OperationKind::Recover, .missing = {node(2), node(3)}, .assume_off = {node(2), node(3)}};
  EXPECT_THAT(gate_recovery(input()).message, HasSubstr("2 of 3 members"));
}

// sw4 and sw5 had crashed before the others lost one another.
TEST_F(RecoveryPlanTest, AMajorityOfTheLastViewMayBePrimaryThoughMoreWereMembers) {
  for (const int i : {4, 5}) {
    config.nodes.push_back({.name = node(i)});
    fleet.index_by_name[node(i).value] = fleet.nodes.size();
    fleet.nodes.push_back(fleet.nodes[0]);
    fleet.nodes.back().name = node(i);
  }
  for (NodeState& item : fleet.nodes) {
    item.samples = 2;
    state.apply(Put{{{fact::kMember.of(item.name), 1U}}});
  }
  fleet.nodes[0].reconcilers["galera"].report.findings.galera.last_view = protocol::SavedView{7, "5e11", 3};
  request.kind = OperationKind::Recover;
  const auto started = begin_recovery(input());
  ASSERT_TRUE(started);

  request.missing = request.assume_off = {node(2), node(3)};
  for (const std::size_t i : {1U, 2U}) fleet.nodes[i].phase = Phase::Lost;
  const std::string message = "a majority of the last view, which had 3 members";
  EXPECT_THAT(gate_recovery(input()).message, HasSubstr(message));
  // Stopped for a recovery, nobody remembers it.
  for (const Entry& entry : started->entries) state.apply(entry);
  fleet.nodes[0].reconcilers.clear();
  EXPECT_THAT(gate_recovery(input()).message, HasSubstr(message));

  // The third of it was not sw3, but sw4.
  fleet.nodes[3].reconcilers["galera"].report.findings.galera.last_view = protocol::SavedView{7, "5e11", 3};
  EXPECT_TRUE(gate_recovery(input()).open) << gate_recovery(input()).message;
}

// It formed a Primary, and the coordinator hears it no more.
TEST_F(RecoveryPlanTest, WhoSeededIsAMajorityByItselfUntilAnotherHasJoined) {
  begin_bootstrap_of_sw1();
  state.apply(Put{{{fact::kMemberBeforeRecovery.of(NodeId("sw1")), 1U},
                    {fact::kMemberBeforeRecovery.of(NodeId("sw2")), 1U}}});
  for (NodeState& item : fleet.nodes) item.samples = 2;
  fleet.nodes[0].phase = Phase::Lost;
  request = {.kind = OperationKind::Recover, .missing = {node(1)}, .assume_off = {node(1)}};
  EXPECT_THAT(gate_recovery(input()).message, HasSubstr("nobody has joined it yet"));
  fleet.nodes[0].phase = Phase::Absent;
  EXPECT_TRUE(gate_recovery(input()).open) << gate_recovery(input()).message;
}

TEST_F(RecoveryPlanTest, AMachineThatIsNotKnownToBeOffWantsAWordThatItIs) {
  for (NodeState& item : fleet.nodes) item.samples = 2;
  fleet.nodes[2].phase = Phase::Absent;
  fleet.nodes[2].machine = Machine{.node = node(3), .may_run = true};
  request = {.kind = OperationKind::Recover, .missing = {node(3)}};
  EXPECT_FALSE(gate_recovery(input()).open);
  fleet.nodes[2].machine->may_run = false;
  EXPECT_TRUE(gate_recovery(input()).open) << gate_recovery(input()).message;
}

// The power of both came back while nobody told them that sw1 had gone on without them.
TEST_F(RecoveryPlanTest, WhoWereLeftOutAndArePrimaryByThemselvesHaveNotJoined) {
  report_positions(1);
  for (NodeState& item : fleet.nodes) make_primary(item);
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    state.apply(Begin{{.node = node(1), .params = params}});
    state.apply(End{node(1), params});
  }
  for (const int i : {2, 3}) {
    state.apply(Put{{{fact::kExcluded.of(node(i)), Exclusion{Position{kUuid, 100}}}}});
    fleet.find(node(i))->health->galera.size = 2;
  }
  fleet.nodes[0].health->galera.size = 1;
  auto planned = next_decision(input());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->message, "sw1 is Synced");
  // Below a number of theirs sw1 would not serve any more.
  for (const int i : {1, 2, 3}) fleet.find(node(i))->health->galera.last_committed = 100 * i;
  EXPECT_TRUE(includes(written_facts(plan_high_water_mark(input()).value()), {fact::kHighestSeqno, 100}));

  for (NodeState& item : fleet.nodes) item.health->galera.size = 3;
  planned = next_decision(input());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->message, "sw1, sw2, sw3 is Synced");
}

// What that seed committed would be parted from its rows.
TEST_F(RecoveryPlanTest, WhoIsBackAfterASeedWithoutItIsNotTakenBack) {
  (void)begin_without({node(3)});
  EXPECT_TRUE(readmit_returned_nodes(input()));
  state.apply(Begin{{.node = node(1), .params = BootstrapIntent{2, Position{kUuid, 100}}}});
  state.apply(End::failed(state.intents.back(), "it died"));
  state.apply(Put{{{fact::kEpoch, 3U}}});
  EXPECT_FALSE(readmit_returned_nodes(input()));
}

TEST_F(RecoveryPlanTest, WhatItsProviderHasNoMoreCanBeNamedAsMissing) {
  now.tick += std::chrono::minutes(10);
  fleet.nodes[2].phase = Phase::Refused;
  fleet.nodes[2].refused = Error{Code::Refused, "its guest was cancelled"};
  ASSERT_TRUE(check_outage(input()));
  EXPECT_THAT(check_outage(input())->message, HasSubstr("`skep recover --missing sw3`"));
  config.provider = ProviderKind::Hosts;
  EXPECT_THAT(check_outage(input())->message, HasSubstr("--missing sw3 --assume-off sw3`"));
  // It may serve, and not say so to this ledger.
  fleet.nodes[2].hello.emplace();
  EXPECT_FALSE(check_outage(input()));
}

// The command that sees the seed end may have a YAML that names sw3 otherwise.
TEST_F(RecoveryPlanTest, WhoIsLeftOutIsTakenFromTheLedger) {
  begin_bootstrap_of_sw1();
  config.nodes[2].name = NodeId("sw99");
  fleet.nodes[2].name = NodeId("sw99");
  make_primary(fleet.nodes[0]);
  const auto ended = end_bootstrap(input());
  ASSERT_TRUE(ended);
  for (const Entry& entry : ended->entries) state.apply(entry);
  EXPECT_EQ(state.get(fact::kExcluded.of(NodeId("sw3"))), (Exclusion{Position{kUuid, 100}}));
  EXPECT_FALSE(state.has(fact::kExcluded.of(NodeId("sw1"))));
}

// Its turn to take the copy had not come when all lost their power once more.
TEST_F(RecoveryPlanTest, WhoIsToJoinByAWholeCopyIsSoInALaterEpochToo) {
  state.apply(Put{{{fact::kForceSstEpoch.of(NodeId("sw2")), 1U},
                    {fact::kForceSstEpoch.of(NodeId("sw3")), 1U},
                    {fact::kMember.of(NodeId("sw3")), 1U}}});
  const auto started = begin_recovery(input());
  ASSERT_TRUE(started);
  for (const Entry& entry : started->entries) state.apply(entry);
  EXPECT_EQ(state.get(fact::kEpoch), 2U);
  EXPECT_TRUE(needs_forced_sst(state, node(2)));
  EXPECT_FALSE(needs_forced_sst(state, node(3)));
}

// `up` was cut once the goal had gone out; what was committed last may be only there.
TEST_F(RecoveryPlanTest, WhoWasLetInAgainIsACandidateThoughNobodySawItJoin) {
  const NodeId sw3 = node(3);
  const auto excluded = fact::kExcluded.of(sw3);
  state.apply(Put{{{excluded, diverged_at(90)}}});
  ASSERT_TRUE(begin_recovery(input()));
  EXPECT_EQ(written_facts(*begin_recovery(input())).find(excluded), nullptr);
  state.apply(Put{{{fact::kJoinAllowed.of(NodeId("sw3")), 1U}}});
  EXPECT_TRUE(includes(written_facts(*begin_recovery(input())), {excluded, kUnset}));

  state.apply(Put{{{fact::kDown, DownState::Done}}});
  EXPECT_TRUE(includes(written_facts(next_decision(input()).value()), {excluded, kUnset}));
  state.apply(Put{{{fact::kDown, kUnset}}});
  EXPECT_TRUE(includes(begin_without({sw3}), {excluded, Exclusion{}})) << "from the next bootstrap";
}

// A member whose view came back by itself is Primary under the name that its group had.
TEST_F(RecoveryPlanTest, TheGroupIsRenamedOnlyWhereItIsSeeded) {
  const auto started = begin_without({node(3)});
  EXPECT_EQ(started.find(fact::kGroupEpoch), nullptr);
  report_positions(2);
  make_primary(fleet.nodes[0]);
  auto planned = begin_bootstrap(input());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::GateOpened);
  EXPECT_EQ(written_facts(*planned).find(fact::kGroupEpoch), nullptr);

  for (NodeState& item : fleet.nodes) item.health->galera = {};
  planned = begin_bootstrap(input());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::BootstrapStarted);
  EXPECT_TRUE(includes(written_facts(*planned), {fact::kGroupEpoch, 2U}));
  // Before the seed, which may begin as soon as it is in the ledger.
  EXPECT_TRUE(std::holds_alternative<Begin>(planned->entries.back()));
}

// It came back from a backup, and no disk holds the rest.
TEST_F(RecoveryPlanTest, AnOlderLedgerLearnsFromTheAgentsHowFarTheHistoryWent) {
  state.apply(Put{{{fact::kBootstrapGate, kUnset}, {fact::kEpoch, 2U}}});
  report_positions(2);
  for (NodeState& item : fleet.nodes) item.health->galera = {};
  fleet.nodes[1].hello->persistent_state = {.state_uuid = kUuid, .highest_seqno = 120};
  const auto learned = begin_bootstrap(input());
  ASSERT_TRUE(learned);
  EXPECT_EQ(learned->message, "sw2 has seen 120 committed");
  for (const Entry& entry : learned->entries) state.apply(entry);
  EXPECT_FALSE(begin_bootstrap(input()));
  EXPECT_THAT(decide_bootstrap(input()).gate.message, HasSubstr("below 120, which was seen committed"));

  // It has yet to hear that a person settled for less.
  state.apply(Put{{{fact::kHighestSeqno, 100}, {fact::kSeqnoLoweredEpoch, 2U}}});
  const auto bootstraps = begin_bootstrap(input());
  ASSERT_TRUE(bootstraps);
  EXPECT_EQ(bootstraps->event, EventKind::BootstrapStarted);
}

// Its agent may have seen more, which is no loss to the others any more.
TEST_F(RecoveryPlanTest, WithWhoIsLeftOutGoesWhatItAloneHasSeen) {
  (void)begin_without({node(3)});
  report_positions(2);
  for (NodeState& item : fleet.nodes) item.health->galera = {};
  fleet.nodes[2].hello->persistent_state = {.state_uuid = kUuid, .highest_seqno = 120};
  const auto planned = begin_bootstrap(input());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::BootstrapStarted);
  EXPECT_TRUE(includes(written_facts(*planned), {fact::kSeqnoLoweredEpoch, 2U}));
}

// An earlier Skep told no agent that a recovery had settled for what the others have.
TEST_F(RecoveryPlanTest, WhatWhoWasLeftOutHasSeenHoldsUpNoLaterSeedEither) {
  state.apply(Put{{{fact::kBootstrapGate, kUnset},
                    {fact::kEpoch, 3U},
                    {fact::kExcluded.of(NodeId("sw3")), Exclusion{Position{kUuid, 90}}}}});
  report_positions(3);
  for (NodeState& item : fleet.nodes) item.health->galera = {};
  fleet.nodes[2].hello->persistent_state = {.state_uuid = kUuid, .highest_seqno = 120};
  const auto planned = begin_bootstrap(input());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::BootstrapStarted);
}

// Once the group has 105 again, sw3 would join by IST with other rows under those numbers.
TEST_F(RecoveryPlanTest, ASeedFromBelowWhereOneWasLeftOutPartsFromItThere) {
  const NodeId sw3 = node(3);
  const auto excluded = fact::kExcluded.of(sw3);
  state.apply(
      Put{{{fact::kBootstrapGate, kUnset}, {fact::kEpoch, 3U}, {excluded, diverged_at(105)}}});
  report_positions(3);
  for (NodeState& item : fleet.nodes) item.health->galera = {};
  EXPECT_TRUE(includes(written_facts(begin_bootstrap(input()).value()), {excluded, diverged_at(100)}));

  state.apply(Put{{{excluded, diverged_at(90)}}});
  EXPECT_EQ(written_facts(begin_bootstrap(input()).value()).find(excluded), nullptr);

  for (NodeState& item : fleet.nodes) item.reconcilers["position"].report.findings.position.ahead_of = 80;
  EXPECT_TRUE(includes(written_facts(begin_bootstrap(input()).value()), {excluded, diverged_at(80)}))
      << "the seed's own branch began there";
}

// This ledger may be an older copy, and know nothing of that seed.
TEST_F(RecoveryPlanTest, NoFirstSeedIsMadeWhileTheYamlLacksWhoWouldHaveMadeIt) {
  state.apply(Put{{{fact::kStateUuid, kUnset},
                    {fact::kBootstrapGate, kUnset},
                    {fact::kNodeNumber.of(NodeId("sw1")), 1U},
                    {fact::kNodeNumber.of(NodeId("sw9")), 0U},
                    {fact::kAgentKey.of(NodeId("sw9")), "k"}}});
  report_positions(1);
  for (NodeState& item : fleet.nodes) {
    item.health->galera = {};
    item.reconcilers["position"].report.findings.position = {.data = protocol::DataState::Empty, .epoch = 1};
  }
  EXPECT_THAT(decide_bootstrap(input()).gate.message, HasSubstr("sw9 may hold the newest rows"));

  state.apply(Put{{{fact::kNodeNumber.of(NodeId("sw9")), 4U}}});
  EXPECT_TRUE(decide_bootstrap(input()).source) << "another that is taken out holds up nobody";
}

TEST_F(RecoveryPlanTest, WhereAllAreBackTheGroupKeepsItsName) {
  (void)begin_without({node(3)});
  const auto taken = readmit_returned_nodes(input());
  ASSERT_TRUE(taken);
  for (const Entry& entry : taken->entries) state.apply(entry);
  report_positions(state.get(fact::kEpoch));
  for (NodeState& item : fleet.nodes) item.health->galera = {};
  const auto planned = begin_bootstrap(input());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::BootstrapStarted);
  EXPECT_EQ(written_facts(*planned).find(fact::kGroupEpoch), nullptr);
}

// The power failed between the token and the new view: the member that is started again has no
// token and asks for a group.
TEST_F(RecoveryPlanTest, ASeedWhoseMemberLooksForAGroupIsOver) {
  NodeState& bootstrapper = begin_bootstrap_of_sw1();
  ReconcilerStatus& reconciler = bootstrapper.reconcilers["galera"];
  reconciler.observed_at = now.tick;
  reconciler.report = {.reconciler = ReconcilerName("galera"), .state = protocol::ReconcilerState::Waiting};
  EXPECT_FALSE(end_bootstrap(input()));
  reconciler.report.findings.galera.bootstrap_interrupted = true;
  EXPECT_FALSE(end_bootstrap(input()));  // it may find its own view yet
  now.tick += kBootstrapStartTimeout;
  const auto ended = end_bootstrap(input());
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->event, EventKind::BootstrapFailed);
  EXPECT_THAT(ended->message, HasSubstr("looks for a group"));
  reconciler.report.findings = {};
  EXPECT_FALSE(end_bootstrap(input()));
}

TEST_F(RecoveryPlanTest, OneFailureAfterALongRestartEndsNoSeed) {
  NodeState& bootstrapper = begin_bootstrap_of_sw1();
  bootstrapper.health->galera.container_running = false;
  now.tick += 2 * kBootstrapStartTimeout;
  ReconcilerStatus& reconciler = bootstrapper.reconcilers["galera"];
  reconciler.observed_at = now.tick;
  reconciler.state_since = now.tick;
  reconciler.report = {.reconciler = ReconcilerName("galera"),
                 .state = protocol::ReconcilerState::Failed,
                 .message = "start db-sw1: port is already allocated"};
  EXPECT_FALSE(end_bootstrap(input()));
  now.tick += kBootstrapIdleTimeout;
  const auto ended = end_bootstrap(input());
  ASSERT_TRUE(ended);
  EXPECT_THAT(ended->message, HasSubstr("its member does not run"));
}

// Its machine was exchanged meanwhile, or a recovery there failed once: the next epoch looks again.
TEST_F(RecoveryPlanTest, ASeedThatWasRefusedIsOver) {
  NodeState& bootstrapper = begin_bootstrap_of_sw1();
  bootstrapper.health->galera.container_running = false;
  now.tick += kBootstrapStartTimeout + kBootstrapIdleTimeout;
  ReconcilerStatus& reconciler = bootstrapper.reconcilers["galera"];
  reconciler.observed_at = now.tick;
  reconciler.report = {.reconciler = ReconcilerName("galera"),
                 .state = protocol::ReconcilerState::Refused,
                 .message = "the seed was refused (exit 66): there is no state"};
  const auto ended = end_bootstrap(input());
  ASSERT_TRUE(ended);
  EXPECT_THAT(ended->message, HasSubstr("exit 66"));
}

// An engine that hangs says nothing of its node's data, while its member serves (simulation,
// 930582).
TEST_F(RecoveryPlanTest, AGroupThatFormsAgainEndsTheRecoveryWhateverIsNotKnownYet) {
  begin_without_sw3();
  EXPECT_FALSE(decide_bootstrap(input()).gate.open);
  protocol::GaleraSample& sample = fleet.nodes[1].health->galera;
  sample.answered = true;
  sample.cluster_status = "Primary";
  sample.state = "Synced";
  sample.state_uuid = kUuid;
  const BootstrapDecision choice = decide_bootstrap(input());
  EXPECT_TRUE(choice.gate.open);
  EXPECT_EQ(choice.primary, node(2));
}

TEST_F(RecoveryPlanTest, NobodySeedsInARecoveryWhileTheYamlLacksANode) {
  begin_without_sw3();
  report_positions(2);
  for (NodeState& item : fleet.nodes) item.health->galera = {};
  ASSERT_TRUE(decide_bootstrap(input()).gate.open);
  state.apply(Put{{{fact::kAgentKey.of(NodeId("sw4")), "k"}}});
  EXPECT_THAT(decide_bootstrap(input()).gate.message, HasSubstr("recover --missing sw4"));
}

TEST_F(RecoveryPlanTest, AfterADownNobodyIsSentUpToBeStopped) {
  begin_without_sw3();
  EXPECT_TRUE(is_fenced(input(), fleet.nodes[0]));
  EXPECT_TRUE(is_fenced(input(), fleet.nodes[2]));
  state.apply(Put{{{fact::kIncarnation, 2U}}});
  EXPECT_FALSE(is_fenced(input(), fleet.nodes[0]));
  EXPECT_FALSE(is_fenced(input(), fleet.nodes[2]));
}

}  // namespace recover_test
}  // namespace skep::coordinator
