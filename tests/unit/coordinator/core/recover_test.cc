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
    house.up();
    cluster().uuid = house.agent(1).database.uuid;
  }

  fakes::FakeCluster& cluster() { return house.cluster; }
  static std::string failure(const View& view) {
    if (!view.failed) return "";
    EXPECT_NE(view.failed->reason, Reason::None) << view.failed->message;
    return view.failed->message;
  }

  /// The power of all goes and comes back; no group forms by itself.
  void outage(std::initializer_list<int> back = {1, 2, 3}) {
    cluster().views_kept = false;
    for (const int i : {1, 2, 3}) house.cut(i);
    for (const int i : back) house.start(i);
    house.pass(Duration(20'000));
  }

  View recover(std::vector<NodeId> missing = {}, std::vector<NodeId> surely_off = {}) {
    return house.run(
        {.aim = Aim::Recover, .missing = std::move(missing), .surely_off = std::move(surely_off)});
  }

  void nothing_was_changed(const View& view, const std::string& words) {
    EXPECT_THAT(failure(view), HasSubstr(words));
    EXPECT_EQ(house.ledger().get(fact::kEpoch), 1U);
    EXPECT_TRUE(house.ledger().intents(IntentKind::Recovery).empty());
    EXPECT_FALSE(view.recovers);
  }

  /// Seeded once in each epoch, one history, and the best position is where it went on from.
  void serves_from(std::int64_t seqno, std::initializer_list<int> nodes = {1, 2, 3}) {
    for (const auto& [epoch, seeds] : cluster().seeds) EXPECT_EQ(seeds, 1) << "epoch " << epoch;
    EXPECT_EQ(cluster().histories, 1);
    for (const int i : nodes) {
      EXPECT_TRUE(house.agent(i).database.primary) << i;
      EXPECT_EQ(house.agent(i).database.uuid, cluster().uuid);
      EXPECT_GT(house.agent(i).database.seqno, seqno);
    }
  }

  BringUp house;
};

TEST_F(RecoverTest, UpRecoversByItselfFromTheHighestPositionOnceEveryNodeIsThere) {
  house.agent(2).database.seqno += 5;
  const std::int64_t best = house.agent(2).database.seqno;
  outage();
  const View view = house.up();
  EXPECT_EQ(failure(view), "");
  serves_from(best);
  EXPECT_EQ(cluster().seeds.size(), 2U);
  ASSERT_EQ(house.ledger().intents(IntentKind::Recovery).size(), 1U);
  EXPECT_EQ(house.ledger().intents(IntentKind::Recovery)[0].state, IntentState::Done);
  EXPECT_EQ(house.ledger().intents(IntentKind::Bootstrap).back().node, node(2));
}

TEST_F(RecoverTest, AMomentWithoutAPrimaryIsNoOutage) {
  cluster().views_kept = true;
  for (const int i : {1, 2, 3}) house.cut(i);
  for (const int i : {1, 2, 3}) house.start(i);
  EXPECT_EQ(failure(house.up()), "");
  EXPECT_TRUE(house.ledger().intents(IntentKind::Recovery).empty());
}

// sw1 held the last view alone: its joiner had left in order (bank, 30 min, seed 21).
TEST_F(RecoverTest, WhereNoViewIsHeldAsAWholeNobodyWaitsForIt) {
  outage();
  const View view = house.up();
  EXPECT_EQ(failure(view), "");
  EXPECT_LT(view.running, Duration(60'000));
}

TEST_F(RecoverTest, NobodySeedsWhileANodeIsNeitherThereNorNamed) {
  outage({1, 2});
  house.start(3);
  house.agent(3).lose(1'000'000);
  nothing_was_changed(recover(), "waits to hear sw3");
}

TEST_F(RecoverTest, WhatIsNamedAndHasNoPowerIsLeftOut) {
  const std::int64_t best = house.agent(1).database.seqno;
  outage({1, 2});
  const View view = recover({node(3)});
  EXPECT_EQ(failure(view), "");
  serves_from(best, {1, 2});
  EXPECT_FALSE(house.provider.runs(node(3)));
}

TEST_F(RecoverTest, WhoWasLeftOutJoinsLaterUnlessItIsAhead) {
  outage({1, 2});
  recover({node(3)});
  house.start(3);
  EXPECT_EQ(failure(house.up()), "");
  serves_from(0);
  EXPECT_FALSE(house.ledger().has(fact::kExcluded.of(NodeId("sw3"))));
}

TEST_F(RecoverTest, WhoWasLeftOutAndIsAheadJoinsNobodyAndSeedsNothing) {
  house.agent(3).database.seqno += 4;
  outage({1, 2});
  recover({node(3)});
  house.start(3);
  const View view = house.up();
  EXPECT_THAT(failure(view), HasSubstr("in no other member"));
  EXPECT_FALSE(house.agent(3).database.primary);
  // Nor after the layers were off: the next seed is chosen among the others.
  house.down();
  house.run({.aim = Aim::Up}, Duration(400'000));
  EXPECT_NE(house.ledger().intents(IntentKind::Bootstrap).back().node, node(3));
  EXPECT_FALSE(house.agent(3).database.primary);
}

// The others have more by now, and still lack what it has.
TEST_F(RecoverTest, WhoIsLeftOutTwicePartedWhereItWasLeftOutFirst) {
  house.agent(3).database.seqno += 4;
  outage({1, 2});
  recover({node(3)});
  const auto parted = house.ledger().get(fact::kExcluded.of(NodeId("sw3")));
  for (const int i : {1, 2}) house.agent(i).database.seqno += 100;
  for (const int i : {1, 2}) house.cut(i);
  for (const int i : {1, 2}) house.start(i);
  house.pass(Duration(20'000));
  EXPECT_EQ(failure(recover({node(3)})), "");
  EXPECT_EQ(house.ledger().get(fact::kExcluded.of(NodeId("sw3"))), parted);
  house.start(3);
  EXPECT_THAT(failure(house.up()), HasSubstr("in no other member"));
}

TEST_F(RecoverTest, WithTheDataItIsForgottenWhoWasLeftOut) {
  outage({1, 2});
  recover({node(3)});
  EXPECT_TRUE(house.ledger().has(fact::kExcluded.of(NodeId("sw3"))));
  house.start(3);
  house.run({.aim = Aim::Down, .wipe_data = true});
  EXPECT_FALSE(house.ledger().has(fact::kExcluded.of(NodeId("sw3"))));
  EXPECT_FALSE(house.ledger().has(fact::kGroupEpoch));
}

// It may have committed what nobody saw, before all lost their power.
TEST_F(RecoverTest, ADownAfterAnOutageIsNoLeaveToSeedWithoutANodeThatTheYamlLacks) {
  outage();
  ASSERT_EQ(failure(house.down()), "");
  ASSERT_TRUE(house.ledger().put({{fact::kAgentKey.of(NodeId("sw4")), "one more"}}));
  EXPECT_THAT(failure(house.up()), HasSubstr("nobody seeds: sw4 may hold the newest rows"));
}

TEST_F(RecoverTest, ADownInOrderIs) {
  ASSERT_EQ(failure(house.down()), "");
  ASSERT_TRUE(house.ledger().put({{fact::kAgentKey.of(NodeId("sw4")), "one more"}}));
  EXPECT_EQ(failure(house.up()), "");
}

// "sw22" for sw2: the one that runs, and may hold the newest rows, is not asked.
TEST_F(RecoverTest, NothingIsRecoveredUnderAYamlThatMisspellsANode) {
  outage({2});
  ASSERT_TRUE(house.ledger().put({{fact::kAgentKey.of(NodeId("sw22")), "one more"}}));
  nothing_was_changed(recover({node(1), node(3)}), "the ledger knows sw22, which");
}

TEST_F(RecoverTest, WhoIsNamedAndSpeaksTakesPart) {
  outage();
  nothing_was_changed(recover({node(3)}), "its agent speaks");
}

TEST_F(RecoverTest, ASilentMachineThatRunsWantsAPersonsWord) {
  outage({1, 2});
  house.start(3);
  house.agent(3).lose(1'000'000);
  nothing_was_changed(recover({node(3)}), "--assume-off sw3");
  const View view = recover({node(3)}, {node(3)});
  EXPECT_EQ(failure(view), "");
}

TEST_F(RecoverTest, ForAMajorityNothingButTheProvidersWordWillDo) {
  outage({1});
  for (const int i : {2, 3}) {
    house.start(i);
    house.agent(i).lose(1'000'000);
  }
  nothing_was_changed(recover({node(2), node(3)}, {node(2), node(3)}), "power it off");
}

TEST_F(RecoverTest, OfAHostOfHisOwnAPersonIsTheProvider) {
  Config config = three_nodes();
  config.provider = ProviderKind::Hosts;
  BringUp other(config);
  other.up();
  other.cluster.views_kept = false;
  for (const int i : {1, 2, 3}) other.cut(i);
  for (const int i : {1, 2, 3}) other.start(i);
  for (const int i : {2, 3}) other.agent(i).lose(1'000'000);
  Request request{.aim = Aim::Recover, .missing = {node(2), node(3)}};
  EXPECT_THAT(failure(other.run(request)), HasSubstr("vouch for it: --assume-off sw2"));
  request.surely_off = request.missing;
  EXPECT_EQ(failure(other.run(request)), "");
}

// Its layers never come off, and the recovery that leaves it out would wait for that.
TEST_F(RecoverTest, WhoIsGoneInTheMiddleOfADownIsNotWaitedFor) {
  house.cut(3);
  EXPECT_NE(failure(house.run({.aim = Aim::Down})), "");
  EXPECT_THAT(failure(recover({node(3)}, {node(3)})), HasSubstr("`skep up` starts the database"));
  EXPECT_EQ(failure(house.up()), "");
}

// Nothing can be seeded without it, and it is not gone after all.
TEST_F(RecoverTest, WhoComesBackBeforeTheSeedIsAskedToo) {
  const std::int64_t best = house.agent(1).database.seqno;
  for (const int i : {2, 3}) {
    house.agent(i).database.data = protocol::DataState::Empty;
    house.agent(i).database.uuid = "00000000-0000-0000-0000-000000000000";
    house.agent(i).database.seqno = -1;
  }
  outage({2, 3});
  const View view = recover({node(1)});
  EXPECT_THAT(failure(view), HasSubstr("no node holds a position"));
  EXPECT_TRUE(view.recovers);
  house.start(1);
  EXPECT_EQ(failure(house.up()), "");
  serves_from(best);
  EXPECT_FALSE(house.ledger().has(fact::kExcluded.of(NodeId("sw1"))));
  EXPECT_EQ(house.ledger().intents(IntentKind::Recovery)[0].state, IntentState::Failed);
}

/// Loses its power once so many seeds were begun in the recovery.
class DiesInRecoveryTest : public RecoverTest, public testing::WithParamInterface<std::size_t> {};

TEST_P(DiesInRecoveryTest, AndIsNamedThen) {
  const std::int64_t best = house.agent(1).database.seqno;
  house.agent(3).database.seqno += 5;
  outage();
  house.meanwhile = [this](Duration) {
    const bool begun = !house.ledger().intents(IntentKind::Recovery).empty();
    if (begun && house.ledger().intents(IntentKind::Bootstrap).size() == 1 + GetParam())
      house.cut(3);
  };
  EXPECT_NE(failure(recover()), "");
  house.meanwhile = {};
  ASSERT_EQ(house.ledger().intents(IntentKind::Recovery).back().state, IntentState::Open);

  EXPECT_EQ(failure(recover({node(3)})), "");
  serves_from(best, {1, 2});
  EXPECT_EQ(house.ledger().intents(IntentKind::Recovery)[0].state, IntentState::Failed);
  EXPECT_EQ(house.ledger().intents(IntentKind::Recovery)[1].state, IntentState::Done);
  // What it alone had is not lost by itself.
  house.start(3);
  EXPECT_THAT(failure(house.up()), HasSubstr("in no other member"));
}

INSTANTIATE_TEST_SUITE_P(BeforeAndAfterTheSeedBegan, DiesInRecoveryTest, testing::Values(0U, 1U));

// Its change wants leave, which comes only while all others serve; and those are left out.
TEST_F(RecoverTest, WhoWaitsForWhoIsLeftOutEndsWithWords) {
  outage({1});
  ASSERT_EQ(failure(recover({node(2), node(3)})), "");
  house.agent(1).ask_permit("engine");
  // Clients write on.
  house.meanwhile = [this](Duration) { ++house.agent(1).database.seqno; };
  EXPECT_THAT(failure(recover({node(2), node(3)})), HasSubstr("needs a permit: restart"));
}

// sw3 cannot say where it stands, and the others' group does not form without it.
TEST_F(RecoverTest, WhoStartsInVainBesideARefusedNodeHoldsTheCommandNoLonger) {
  house.agent(3).refuse("position", "no position can be recovered");
  outage();
  house.meanwhile = [this](Duration time) {
    // It fails for 20 s, and rests for 60 s.
    const bool fails = time % Duration(80'000) < Duration(20'000);
    fails ? house.agent(2).fail("galera") : house.agent(2).mend("galera");
  };
  const View view = house.up();
  EXPECT_THAT(failure(view), HasSubstr("no position can be recovered"));
  EXPECT_EQ(view.failed_node, "sw3");
}

// Nobody gets a permit while sw3 does not serve, and sw3 may wait for just that engine.
TEST_F(RecoverTest, WhatAPersonDoesAboutAnEngineThatHangsBesideAnotherOutageIsSaid) {
  house.agent(1).ask_permit("engine");
  house.agent(3).fail("network");
  house.agent(3).database.running = house.agent(3).database.primary = false;
  const View view = house.up();
  for (const std::string signal : {"TERM", "KILL"}) {
    const std::string step = "skep ssh sw1 -- pkill -" + signal + " -x mariadbd";
    EXPECT_EQ(view.failed.value().reason, Reason::MemberBlocksDockerRestart);
    EXPECT_THAT(view.failed->explanation.fix, testing::Contains(HasSubstr(step + "  #")));
    EXPECT_THAT(view.nodes.at(0).why.explanation.fix, testing::Contains(HasSubstr(step + "  #")));
  }
}

TEST_F(RecoverTest, WithTheMajorityConsulAndTheSwarmAreRegainedToo) {
  const std::int64_t best = house.agent(1).database.seqno;
  outage({1});
  EXPECT_EQ(failure(recover({node(2), node(3)})), "");
  serves_from(best, {1});
  EXPECT_EQ(house.ledger().get(fact::kQuorumRecovery), (QuorumRecoveryRequest{2, NodeId("sw1")}));
  EXPECT_EQ(house.ledger().get(fact::kConsulRecoveryResult),
            (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Forced}));
  EXPECT_EQ(house.ledger().get(fact::kSwarmRecoveryResult),
            (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Forced}));
  EXPECT_EQ(cluster().swarms_made, 1);

  for (const int i : {2, 3}) house.start(i);
  EXPECT_EQ(failure(house.up()), "");
  serves_from(best);
  for (const int i : {2, 3}) {
    EXPECT_EQ(house.agent(i).found("consul").consul.quorum_recovery, protocol::QuorumRecovery{});
    EXPECT_EQ(house.agent(i).found("swarm").swarm.quorum_recovery,
              (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Rejoined}));
  }
}

TEST_F(RecoverTest, AMajorityThatIsThereIsNotGivenUp) {
  outage({1, 2});
  EXPECT_EQ(failure(recover({node(3)})), "");
  EXPECT_FALSE(house.ledger().has(fact::kQuorumRecovery));
  EXPECT_EQ(house.agent(1).found("consul").consul.quorum_recovery, protocol::QuorumRecovery{});
}

// Five are named, the last is a worker still, and two are left out: two of four are no majority.
TEST(Regain, BeginsLateWhereANamedManagerIsAWorkerStill) {
  Config config;
  for (int i = 1; i <= 5; ++i) config.nodes.push_back({.name = node(i)});
  Fleet fleet = make_fleet(config, Tick{});
  for (const int i : {2, 4, 5}) {
    NodeState& one = *fleet.find(node(i));
    one.phase = Phase::Speaking;
    one.health = protocol::Health{.swarm_role = i == 5 ? protocol::SwarmRole::Worker
                                                       : protocol::SwarmRole::Manager};
    one.rooms["swarm"].waiting_since = Tick{};
  }
  const Request request;
  Record record;
  const auto keeper = [&](Duration waited) {
    const Situation situation{config, request, record, fleet, {.tick = Tick{} + waited}};
    const auto planned = regain_after_all(situation, {node(1), node(3)}, 2);
    if (!planned) return std::optional<QuorumRecoveryRequest>();
    return Facts(std::get<Put>(planned->entries.at(0)).facts).find(fact::kQuorumRecovery);
  };
  EXPECT_EQ(keeper(kFormPatience), (QuorumRecoveryRequest{2, node(2)}));
  EXPECT_EQ(keeper(kFormPatience / 2), std::nullopt)
      << "an engine that has just started may say so";

  record.apply(Put{{{fact::kQuorumRecovery, QuorumRecoveryRequest{2, NodeId("sw2")}}}});
  EXPECT_EQ(keeper(kFormPatience), std::nullopt) << "once";
  record.facts = {};

  fleet.find(node(4))->rooms["swarm"].waiting_since.reset();
  EXPECT_EQ(keeper(kFormPatience), std::nullopt) << "one of them has a leader";
  fleet.find(node(4))->rooms["swarm"].waiting_since = Tick{};

  fleet.find(node(5))->health->swarm_role = protocol::SwarmRole::Manager;
  EXPECT_EQ(keeper(kFormPatience), std::nullopt) << "three of five elect one by themselves";
}

// Whom it struck off would wait for a leader for ever.
TEST(Regain, AKeeperThatWentOnAloneIsHeardThoughOthersWereAskedSince) {
  const Config config = three_nodes();
  Fleet fleet = make_fleet(config, Tick{});
  const Request request;
  Record record;
  const Situation situation{config, request, record, fleet, {}};
  record.apply(Put{regain_facts(situation, {node(2), node(3)}, 2)});
  record.apply(Put{regain_facts(situation, {node(1), node(3)}, 3)});
  record.apply(Put{regain_facts(situation, {node(1), node(2)}, 4)});
  EXPECT_FALSE(end_regain(situation));

  fleet.find(node(1))->rooms["swarm"].report.found.swarm.quorum_recovery = {
      2, protocol::QuorumRecoveryState::Forced};
  const auto heard = end_regain(situation);
  ASSERT_TRUE(heard);
  record.apply(heard->entries.at(0));
  EXPECT_EQ(regain_goal(record, node(2), protocol::RaftGroup::Swarm),
            (protocol::RegainSpec{2, true}));
  EXPECT_FALSE(end_regain(situation)) << "once";
}

TEST_F(RecoverTest, NobodyEntersAnewBesideAMajorityThatCameBack) {
  Record record;
  record.facts.apply({{fact::kQuorumRecovery, QuorumRecoveryRequest{7, NodeId("sw1")}},
                      {fact::kConsulRecoveryResult,
                       protocol::QuorumRecovery{7, protocol::QuorumRecoveryState::Forced}},
                      {fact::kSwarmRecoveryResult,
                       protocol::QuorumRecovery{7, protocol::QuorumRecoveryState::LeaderPresent}}});
  for (const auto layer : {protocol::RaftGroup::Consul, protocol::RaftGroup::Swarm}) {
    EXPECT_EQ(regain_goal(record, node(1), layer).number, 7U);
    EXPECT_FALSE(regain_goal(record, node(1), layer).anew);
    EXPECT_EQ(regain_goal(record, node(2), layer).number, 0U);
  }
  // It was forced by an earlier recovery, and this node has not been back since.
  record.apply(Put{{{fact::kSwarmForcedEpoch, 5U}}});
  EXPECT_EQ(regain_goal(record, node(2), protocol::RaftGroup::Swarm),
            (protocol::RegainSpec{5, true}));
  EXPECT_EQ(regain_goal(record, node(2), protocol::RaftGroup::Consul).number, 0U);
}

TEST_F(RecoverTest, WhereAPrimaryStandsThereIsNothingToRecover) {
  nothing_was_changed(recover(), "is Primary");
}

// It waited for ever: no recovery begins before the first seed of a round.
TEST_F(RecoverTest, WhatWasStoppedInOrderIsStartedByUp) {
  house.run({.aim = Aim::Down});
  house.run({.aim = Aim::Up, .until = Stage::Prepared});
  house.cut(1);
  EXPECT_THAT(failure(recover({node(1)})),
              HasSubstr("was stopped in order, and not started since"));
  EXPECT_TRUE(house.ledger().intents(IntentKind::Recovery).empty());
}

TEST_F(RecoverTest, WhereItIsToAskUpOnlySaysSo) {
  Config config = three_nodes();
  config.recover = RecoverBy::Asking;
  BringUp other(config);
  other.up();
  other.cluster.views_kept = false;
  for (const int i : {1, 2, 3}) other.cut(i);
  const View view = other.up();
  EXPECT_THAT(failure(view), HasSubstr("skep recover"));
  EXPECT_TRUE(other.ledger().intents(IntentKind::Recovery).empty());
  EXPECT_EQ(failure(other.run({.aim = Aim::Recover})), "");
}

TEST_F(RecoverTest, ACutAtAnyWriteOfARegainEndsInTheSamePlace) {
  for (std::uint64_t write = 1;; ++write) {
    BringUp other;
    other.up();
    other.cluster.views_kept = false;
    for (const int i : {1, 2, 3}) other.cut(i);
    other.start(1);
    other.pass(Duration(20'000));
    other.cut_at(write);
    const View view = other.run({.aim = Aim::Recover, .missing = {node(2), node(3)}});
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
    other.cluster.views_kept = false;
    for (const int i : {1, 2, 3}) other.cut(i);
    for (const int i : {1, 2, 3}) other.start(i);
    other.pass(Duration(20'000));
    other.cut_at(write);
    EXPECT_EQ(failure(other.run({.aim = Aim::Recover})), "") << "cut at write " << write;
    for (const auto& [epoch, seeds] : other.cluster.seeds) {
      EXPECT_EQ(seeds, 1) << "epoch " << epoch << ", cut at write " << write;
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
    record.apply(Put{{{fact::kIncarnation, 1U},
                      {fact::kQuorateGate, 1U},
                      {fact::kBootstrapGate, 1U},
                      {fact::kEpoch, 1U},
                      {fact::kStateUuid, kUuid}}});
    for (NodeState& one : fleet.nodes) {
      one.phase = Phase::Speaking;
      one.health.emplace();
      one.health->galera.container_running = true;
      one.alone_since = Tick{};
    }
  }
  Situation situation() const { return {config, request, record, fleet, now}; }
  void begin_without_sw3() {
    record.apply(Begin{{.params = RecoveryIntent{.epoch = 2, .excluded = {NodeId("sw3")}}}});
    record.apply(Put{{{fact::kEpoch, 2U},
                      {fact::kBootstrapGate, kUnset},
                      {fact::kExcluded.of(NodeId("sw3")), Exclusion{}}}});
  }

  /// And its node has been told.
  NodeState& begin_seed_of_sw1() {
    begin_without_sw3();
    record.apply(Begin{{.node = node(1), .params = BootstrapIntent{2, Position{kUuid, 100}}}});
    NodeState& seeder = fleet.nodes[0];
    seeder.sent.emplace();
    seeder.sent->galera.seeder = node(1);
    seeder.goal_at = now.tick;
    return seeder;
  }

  /// As `recover --missing` does; the facts that it writes.
  FactUpdates begin_without(std::vector<NodeId> missing) {
    request = {.aim = Aim::Recover, .missing = missing, .surely_off = std::move(missing)};
    fleet.nodes[2].phase = Phase::Absent;
    for (NodeState& one : fleet.nodes) one.samples = 2;
    const auto begun = begin_recovery(situation());
    if (!begun) return {};
    for (const Entry& entry : begun->entries) record.apply(entry);
    fleet.nodes[2].phase = Phase::Speaking;
    return facts_of(*begun);
  }
  void take_census(Epoch epoch) {
    for (NodeState& one : fleet.nodes) {
      one.first_goal = 1;
      one.hello.emplace();
      for (const char* name : {"position", "consul", "swarm", "network"}) {
        RoomSeen& room = one.rooms[name];
        room.proved_goal = 1;
        room.report = {.room = RoomName(name), .state = protocol::RoomState::Proved};
      }
      one.rooms["position"].report.found.position = {.data = protocol::DataState::HasState,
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
  static FactUpdates facts_of(const Planned& planned) {
    FactUpdates all;
    for (const Entry& entry : planned.entries) {
      if (const auto* put = std::get_if<Put>(&entry)) all.append(put->facts);
    }
    return all;
  }

  static constexpr const char* kUuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";
  Config config = three_nodes();
  Request request{.aim = Aim::Up};
  Record record;
  Fleet fleet = make_fleet(config, Tick{});
  Now now{.tick = Tick(kFormPatience), .utc = {}};
};

// A YAML change waits at the engine for a member that has lost its Primary: the node counts as
// enrolled, and is alone all the same.
TEST_F(RecoveryPlanTest, AMemberThatRunsIsAloneWhateverWaitsBelowIt) {
  const auto begun = begin_recovery(situation());
  ASSERT_TRUE(begun);
  EXPECT_EQ(begun->event, EventKind::RecoveryStarted);
  config.recover = RecoverBy::Asking;
  EXPECT_FALSE(begin_recovery(situation()));
  ASSERT_TRUE(outage(situation()));
  EXPECT_THAT(outage(situation())->message, HasSubstr("skep recover"));
  fleet.nodes[1].health->galera.container_running = false;
  EXPECT_FALSE(outage(situation()));
}

// Seen after a power cut of all: one member was stopped in the second in which its group formed.
TEST_F(RecoveryPlanTest, WhileMembersTellOfTwoLastViewsTheirGroupMayBeForming) {
  now.tick = Tick(kFormPatience - kStrandedPatience - kHeartbeat);
  const auto tells = [&](NodeState& node, const protocol::SavedView& view) {
    hear(node,
         protocol::Report{.room = RoomName("galera"),
                          .state = protocol::RoomState::Waiting,
                          .found = {.galera = {.restorable_view = view}}},
         now.tick);
  };
  for (NodeState& one : fleet.nodes) tells(one, protocol::SavedView{13, "48901a98", 3});
  now.tick += kHeartbeat;
  EXPECT_FALSE(begin_recovery(situation()));
  tells(fleet.nodes[0], protocol::SavedView{17, "48901a98", 3});
  EXPECT_FALSE(begin_recovery(situation()));
  now.tick += kStrandedPatience - Duration(1);
  EXPECT_FALSE(begin_recovery(situation()));
  now.tick += Duration(1);
  EXPECT_TRUE(begin_recovery(situation())) << "none of the two comes back as a whole";
}

// Its agent comes no further than Consul, and never to the database.
TEST_F(RecoveryPlanTest, WhatCanBeLeftOutIsSaidWhereConsulHasNoMajorityEither) {
  take_census(1);
  now.tick = Tick(2 * kEnrolLimit);
  fleet.nodes[0].health->galera.container_running = false;
  RoomSeen& consul = fleet.nodes[0].rooms["consul"];
  consul.proved_goal = 0;
  consul.report.stage = Stage::Quorate;
  consul.report.state = protocol::RoomState::Waiting;
  for (const std::size_t gone : {1U, 2U}) {
    fleet.nodes[gone].phase = Phase::Lost;
    fleet.nodes[gone].phase_words = "its agent is silent";
  }
  ASSERT_TRUE(outage(situation()));
  EXPECT_THAT(outage(situation())->message, HasSubstr("`skep recover --missing sw2 sw3"));

  // With two of three there is a leader soon, and then it goes on.
  fleet.nodes[1].phase = Phase::Speaking;
  EXPECT_FALSE(outage(situation()));
}

// It was taken out of the file, and not forgotten before.
TEST_F(RecoveryPlanTest, ThatTheYamlLacksANodeIsSaidWhereAllWaitForASeed) {
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw4")), "key"}}});
  EXPECT_FALSE(begin_recovery(situation()));
  ASSERT_TRUE(outage(situation()));
  EXPECT_THAT(outage(situation())->message, HasSubstr("rows may be on sw4"));
}

// "Too many connections" on all of them, for instance, while they serve whom they have.
TEST_F(RecoveryPlanTest, WhoTakesConnectionsAndAnswersNoneIsNotRecovered) {
  NodeState& full = fleet.nodes[1];
  protocol::Health health = *full.health;
  ++health.sequence;
  health.galera.may_serve = true;
  health.galera.phase = protocol::GaleraPhase::Unresponsive;
  health.galera.probe_error = "1040 Too many connections";
  hear(full, health, now.tick);
  EXPECT_FALSE(begin_recovery(situation()));
  EXPECT_FALSE(outage(situation()));
  request.aim = Aim::Recover;
  EXPECT_FALSE(may_recover(situation()).open);
  EXPECT_THAT(may_recover(situation()).words, HasSubstr("1040 Too many connections"));
}

TEST_F(RecoveryPlanTest, WhileARecoveryIsOpenTheLastViewIsCountedAsBefore) {
  for (const int i : {1, 2, 3}) record.apply(Put{{{fact::kMember.of(node(i)), 1U}}});
  (void)begin_without({node(3)});
  for (const std::size_t i : {1U, 2U}) fleet.nodes[i].phase = Phase::Lost;
  request = {.aim = Aim::Recover, .missing = {node(2), node(3)}, .surely_off = {node(2), node(3)}};
  EXPECT_THAT(may_recover(situation()).words, HasSubstr("2 of 3 members"));
}

// sw4 and sw5 had crashed before the others lost one another.
TEST_F(RecoveryPlanTest, AMajorityOfTheLastViewMayBePrimaryThoughMoreWereMembers) {
  for (const int i : {4, 5}) {
    config.nodes.push_back({.name = node(i)});
    fleet.places[node(i).value] = fleet.nodes.size();
    fleet.nodes.push_back(fleet.nodes[0]);
    fleet.nodes.back().name = node(i);
  }
  for (NodeState& one : fleet.nodes) {
    one.samples = 2;
    record.apply(Put{{{fact::kMember.of(one.name), 1U}}});
  }
  fleet.nodes[0].rooms["galera"].report.found.galera.last_view = protocol::SavedView{7, "5e11", 3};
  request.aim = Aim::Recover;
  const auto begun = begin_recovery(situation());
  ASSERT_TRUE(begun);

  request.missing = request.surely_off = {node(2), node(3)};
  for (const std::size_t i : {1U, 2U}) fleet.nodes[i].phase = Phase::Lost;
  const std::string words = "a majority of the last view, which had 3 members";
  EXPECT_THAT(may_recover(situation()).words, HasSubstr(words));
  // Stopped for a recovery, nobody remembers it.
  for (const Entry& entry : begun->entries) record.apply(entry);
  fleet.nodes[0].rooms.clear();
  EXPECT_THAT(may_recover(situation()).words, HasSubstr(words));

  // The third of it was not sw3, but sw4.
  fleet.nodes[3].rooms["galera"].report.found.galera.last_view = protocol::SavedView{7, "5e11", 3};
  EXPECT_TRUE(may_recover(situation()).open) << may_recover(situation()).words;
}

// It formed a Primary, and the coordinator hears it no more.
TEST_F(RecoveryPlanTest, WhoSeededIsAMajorityByItselfUntilAnotherHasJoined) {
  begin_seed_of_sw1();
  record.apply(Put{{{fact::kMemberBeforeRecovery.of(NodeId("sw1")), 1U},
                    {fact::kMemberBeforeRecovery.of(NodeId("sw2")), 1U}}});
  for (NodeState& one : fleet.nodes) one.samples = 2;
  fleet.nodes[0].phase = Phase::Lost;
  request = {.aim = Aim::Recover, .missing = {node(1)}, .surely_off = {node(1)}};
  EXPECT_THAT(may_recover(situation()).words, HasSubstr("nobody has joined it yet"));
  fleet.nodes[0].phase = Phase::Absent;
  EXPECT_TRUE(may_recover(situation()).open) << may_recover(situation()).words;
}

TEST_F(RecoveryPlanTest, AMachineThatIsNotKnownToBeOffWantsAWordThatItIs) {
  for (NodeState& one : fleet.nodes) one.samples = 2;
  fleet.nodes[2].phase = Phase::Absent;
  fleet.nodes[2].machine = Machine{.node = node(3), .may_run = true};
  request = {.aim = Aim::Recover, .missing = {node(3)}};
  EXPECT_FALSE(may_recover(situation()).open);
  fleet.nodes[2].machine->may_run = false;
  EXPECT_TRUE(may_recover(situation()).open) << may_recover(situation()).words;
}

// The power of both came back while nobody told them that sw1 had gone on without them.
TEST_F(RecoveryPlanTest, WhoWereLeftOutAndArePrimaryByThemselvesHaveNotJoined) {
  take_census(1);
  for (NodeState& one : fleet.nodes) make_primary(one);
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    record.apply(Begin{{.node = node(1), .params = params}});
    record.apply(End{node(1), params});
  }
  for (const int i : {2, 3}) {
    record.apply(Put{{{fact::kExcluded.of(node(i)), Exclusion{Position{kUuid, 100}}}}});
    fleet.find(node(i))->health->galera.size = 2;
  }
  fleet.nodes[0].health->galera.size = 1;
  auto planned = plan(situation());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->because, "sw1 is Synced");
  // Below a number of theirs sw1 would not serve any more.
  for (const int i : {1, 2, 3}) fleet.find(node(i))->health->galera.last_committed = 100 * i;
  EXPECT_TRUE(includes(facts_of(plan_position(situation()).value()), {fact::kHighestSeqno, 100}));

  for (NodeState& one : fleet.nodes) one.health->galera.size = 3;
  planned = plan(situation());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->because, "sw1, sw2, sw3 is Synced");
}

// What that seed committed would be parted from its rows.
TEST_F(RecoveryPlanTest, WhoIsBackAfterASeedWithoutItIsNotTakenBack) {
  (void)begin_without({node(3)});
  EXPECT_TRUE(take_back(situation()));
  record.apply(Begin{{.node = node(1), .params = BootstrapIntent{2, Position{kUuid, 100}}}});
  record.apply(End::failed(record.intents.back(), "it died"));
  record.apply(Put{{{fact::kEpoch, 3U}}});
  EXPECT_FALSE(take_back(situation()));
}

TEST_F(RecoveryPlanTest, WhatItsProviderHasNoMoreCanBeNamedAsMissing) {
  now.tick += std::chrono::minutes(10);
  fleet.nodes[2].phase = Phase::Refused;
  fleet.nodes[2].refused = Error{Code::Refused, "its guest was cancelled"};
  ASSERT_TRUE(outage(situation()));
  EXPECT_THAT(outage(situation())->message, HasSubstr("`skep recover --missing sw3`"));
  config.provider = ProviderKind::Hosts;
  EXPECT_THAT(outage(situation())->message, HasSubstr("--missing sw3 --assume-off sw3`"));
  // It may serve, and not say so to this ledger.
  fleet.nodes[2].hello.emplace();
  EXPECT_FALSE(outage(situation()));
}

// The command that sees the seed end may have a YAML that names sw3 otherwise.
TEST_F(RecoveryPlanTest, WhoIsLeftOutIsTakenFromTheLedger) {
  begin_seed_of_sw1();
  config.nodes[2].name = NodeId("sw99");
  fleet.nodes[2].name = NodeId("sw99");
  make_primary(fleet.nodes[0]);
  const auto ended = end_seed(situation());
  ASSERT_TRUE(ended);
  for (const Entry& entry : ended->entries) record.apply(entry);
  EXPECT_EQ(record.get(fact::kExcluded.of(NodeId("sw3"))), (Exclusion{Position{kUuid, 100}}));
  EXPECT_FALSE(record.has(fact::kExcluded.of(NodeId("sw1"))));
}

// Its turn to take the copy had not come when all lost their power once more.
TEST_F(RecoveryPlanTest, WhoIsToJoinByAWholeCopyIsSoInALaterEpochToo) {
  record.apply(Put{{{fact::kForceSstEpoch.of(NodeId("sw2")), 1U},
                    {fact::kForceSstEpoch.of(NodeId("sw3")), 1U},
                    {fact::kMember.of(NodeId("sw3")), 1U}}});
  const auto begun = begin_recovery(situation());
  ASSERT_TRUE(begun);
  for (const Entry& entry : begun->entries) record.apply(entry);
  EXPECT_EQ(record.get(fact::kEpoch), 2U);
  EXPECT_TRUE(joins_anew(record, node(2)));
  EXPECT_FALSE(joins_anew(record, node(3)));
}

// `up` was cut once the goal had gone out; what was committed last may be only there.
TEST_F(RecoveryPlanTest, WhoWasLetInAgainIsACandidateThoughNobodySawItJoin) {
  const NodeId sw3 = node(3);
  const auto excluded = fact::kExcluded.of(sw3);
  record.apply(Put{{{excluded, diverged_at(90)}}});
  ASSERT_TRUE(begin_recovery(situation()));
  EXPECT_EQ(facts_of(*begin_recovery(situation())).find(excluded), nullptr);
  record.apply(Put{{{fact::kJoinAllowed.of(NodeId("sw3")), 1U}}});
  EXPECT_TRUE(includes(facts_of(*begin_recovery(situation())), {excluded, kUnset}));

  record.apply(Put{{{fact::kDown, DownState::Done}}});
  EXPECT_TRUE(includes(facts_of(plan(situation()).value()), {excluded, kUnset}));
  record.apply(Put{{{fact::kDown, kUnset}}});
  EXPECT_TRUE(includes(begin_without({sw3}), {excluded, Exclusion{}})) << "from the next bootstrap";
}

// A member whose view came back by itself is Primary under the name that its group had.
TEST_F(RecoveryPlanTest, TheGroupIsRenamedOnlyWhereItIsSeeded) {
  const auto begun = begin_without({node(3)});
  EXPECT_EQ(begun.find(fact::kGroupEpoch), nullptr);
  take_census(2);
  make_primary(fleet.nodes[0]);
  auto planned = begin_seed(situation());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::GateOpened);
  EXPECT_EQ(facts_of(*planned).find(fact::kGroupEpoch), nullptr);

  for (NodeState& one : fleet.nodes) one.health->galera = {};
  planned = begin_seed(situation());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::BootstrapStarted);
  EXPECT_TRUE(includes(facts_of(*planned), {fact::kGroupEpoch, 2U}));
  // Before the seed, which may begin as soon as it is in the ledger.
  EXPECT_TRUE(std::holds_alternative<Begin>(planned->entries.back()));
}

// It came back from a backup, and no disk holds the rest.
TEST_F(RecoveryPlanTest, AnOlderLedgerLearnsFromTheAgentsHowFarTheHistoryWent) {
  record.apply(Put{{{fact::kBootstrapGate, kUnset}, {fact::kEpoch, 2U}}});
  take_census(2);
  for (NodeState& one : fleet.nodes) one.health->galera = {};
  fleet.nodes[1].hello->kept = {.state_uuid = kUuid, .highest_seqno = 120};
  const auto learned = begin_seed(situation());
  ASSERT_TRUE(learned);
  EXPECT_EQ(learned->because, "sw2 has seen 120 committed");
  for (const Entry& entry : learned->entries) record.apply(entry);
  EXPECT_FALSE(begin_seed(situation()));
  EXPECT_THAT(who_seeds(situation()).gate.words, HasSubstr("below 120, which was seen committed"));

  // It has yet to hear that a person settled for less.
  record.apply(Put{{{fact::kHighestSeqno, 100}, {fact::kSeqnoLoweredEpoch, 2U}}});
  const auto seeds = begin_seed(situation());
  ASSERT_TRUE(seeds);
  EXPECT_EQ(seeds->event, EventKind::BootstrapStarted);
}

// Its agent may have seen more, which is no loss to the others any more.
TEST_F(RecoveryPlanTest, WithWhoIsLeftOutGoesWhatItAloneHasSeen) {
  (void)begin_without({node(3)});
  take_census(2);
  for (NodeState& one : fleet.nodes) one.health->galera = {};
  fleet.nodes[2].hello->kept = {.state_uuid = kUuid, .highest_seqno = 120};
  const auto planned = begin_seed(situation());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::BootstrapStarted);
  EXPECT_TRUE(includes(facts_of(*planned), {fact::kSeqnoLoweredEpoch, 2U}));
}

// An earlier Skep told no agent that a recovery had settled for what the others have.
TEST_F(RecoveryPlanTest, WhatWhoWasLeftOutHasSeenHoldsUpNoLaterSeedEither) {
  record.apply(Put{{{fact::kBootstrapGate, kUnset},
                    {fact::kEpoch, 3U},
                    {fact::kExcluded.of(NodeId("sw3")), Exclusion{Position{kUuid, 90}}}}});
  take_census(3);
  for (NodeState& one : fleet.nodes) one.health->galera = {};
  fleet.nodes[2].hello->kept = {.state_uuid = kUuid, .highest_seqno = 120};
  const auto planned = begin_seed(situation());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::BootstrapStarted);
}

// Once the group has 105 again, sw3 would join by IST with other rows under those numbers.
TEST_F(RecoveryPlanTest, ASeedFromBelowWhereOneWasLeftOutPartsFromItThere) {
  const NodeId sw3 = node(3);
  const auto excluded = fact::kExcluded.of(sw3);
  record.apply(
      Put{{{fact::kBootstrapGate, kUnset}, {fact::kEpoch, 3U}, {excluded, diverged_at(105)}}});
  take_census(3);
  for (NodeState& one : fleet.nodes) one.health->galera = {};
  EXPECT_TRUE(includes(facts_of(begin_seed(situation()).value()), {excluded, diverged_at(100)}));

  record.apply(Put{{{excluded, diverged_at(90)}}});
  EXPECT_EQ(facts_of(begin_seed(situation()).value()).find(excluded), nullptr);

  for (NodeState& one : fleet.nodes) one.rooms["position"].report.found.position.ahead_of = 80;
  EXPECT_TRUE(includes(facts_of(begin_seed(situation()).value()), {excluded, diverged_at(80)}))
      << "the seed's own branch began there";
}

// This ledger may be an older copy, and know nothing of that seed.
TEST_F(RecoveryPlanTest, NoFirstSeedIsMadeWhileTheYamlLacksWhoWouldHaveMadeIt) {
  record.apply(Put{{{fact::kStateUuid, kUnset},
                    {fact::kBootstrapGate, kUnset},
                    {fact::kNodeNumber.of(NodeId("sw1")), 1U},
                    {fact::kNodeNumber.of(NodeId("sw9")), 0U},
                    {fact::kAgentKey.of(NodeId("sw9")), "k"}}});
  take_census(1);
  for (NodeState& one : fleet.nodes) {
    one.health->galera = {};
    one.rooms["position"].report.found.position = {.data = protocol::DataState::Empty, .epoch = 1};
  }
  EXPECT_THAT(who_seeds(situation()).gate.words, HasSubstr("sw9 may hold the newest rows"));

  record.apply(Put{{{fact::kNodeNumber.of(NodeId("sw9")), 4U}}});
  EXPECT_TRUE(who_seeds(situation()).seed) << "another that is taken out holds up nobody";
}

TEST_F(RecoveryPlanTest, WhereAllAreBackTheGroupKeepsItsName) {
  (void)begin_without({node(3)});
  const auto taken = take_back(situation());
  ASSERT_TRUE(taken);
  for (const Entry& entry : taken->entries) record.apply(entry);
  take_census(record.get(fact::kEpoch));
  for (NodeState& one : fleet.nodes) one.health->galera = {};
  const auto planned = begin_seed(situation());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::BootstrapStarted);
  EXPECT_EQ(facts_of(*planned).find(fact::kGroupEpoch), nullptr);
}

// The power failed between the token and the new view: the member that is started again has no
// token and asks for a group.
TEST_F(RecoveryPlanTest, ASeedWhoseMemberLooksForAGroupIsOver) {
  NodeState& seeder = begin_seed_of_sw1();
  RoomSeen& room = seeder.rooms["galera"];
  room.looked = now.tick;
  room.report = {.room = RoomName("galera"), .state = protocol::RoomState::Waiting};
  EXPECT_FALSE(end_seed(situation()));
  room.report.found.galera.bootstrap_interrupted = true;
  EXPECT_FALSE(end_seed(situation()));  // it may find its own view yet
  now.tick += kSeedPatience;
  const auto ended = end_seed(situation());
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->event, EventKind::BootstrapFailed);
  EXPECT_THAT(ended->because, HasSubstr("looks for a group"));
  room.report.found = {};
  EXPECT_FALSE(end_seed(situation()));
}

TEST_F(RecoveryPlanTest, OneFailureAfterALongRestartEndsNoSeed) {
  NodeState& seeder = begin_seed_of_sw1();
  seeder.health->galera.container_running = false;
  now.tick += 2 * kSeedPatience;
  RoomSeen& room = seeder.rooms["galera"];
  room.looked = now.tick;
  room.state_since = now.tick;
  room.report = {.room = RoomName("galera"),
                 .state = protocol::RoomState::Failed,
                 .words = "start db-sw1: port is already allocated"};
  EXPECT_FALSE(end_seed(situation()));
  now.tick += kSeedRests;
  const auto ended = end_seed(situation());
  ASSERT_TRUE(ended);
  EXPECT_THAT(ended->because, HasSubstr("its member does not run"));
}

// Its machine was exchanged meanwhile, or a recovery there failed once: the next epoch looks again.
TEST_F(RecoveryPlanTest, ASeedThatWasRefusedIsOver) {
  NodeState& seeder = begin_seed_of_sw1();
  seeder.health->galera.container_running = false;
  now.tick += kSeedPatience + kSeedRests;
  RoomSeen& room = seeder.rooms["galera"];
  room.looked = now.tick;
  room.report = {.room = RoomName("galera"),
                 .state = protocol::RoomState::Refused,
                 .words = "the seed was refused (exit 66): there is no state"};
  const auto ended = end_seed(situation());
  ASSERT_TRUE(ended);
  EXPECT_THAT(ended->because, HasSubstr("exit 66"));
}

// An engine that hangs says nothing of its node's data, while its member serves (simulation,
// 930582).
TEST_F(RecoveryPlanTest, AGroupThatFormsAgainEndsTheRecoveryWhateverIsNotKnownYet) {
  begin_without_sw3();
  EXPECT_FALSE(who_seeds(situation()).gate.open);
  protocol::GaleraSample& sample = fleet.nodes[1].health->galera;
  sample.answered = true;
  sample.cluster_status = "Primary";
  sample.state = "Synced";
  sample.state_uuid = kUuid;
  const SeedChoice choice = who_seeds(situation());
  EXPECT_TRUE(choice.gate.open);
  EXPECT_EQ(choice.primary, node(2));
}

TEST_F(RecoveryPlanTest, NobodySeedsInARecoveryWhileTheYamlLacksANode) {
  begin_without_sw3();
  take_census(2);
  for (NodeState& one : fleet.nodes) one.health->galera = {};
  ASSERT_TRUE(who_seeds(situation()).gate.open);
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw4")), "k"}}});
  EXPECT_THAT(who_seeds(situation()).gate.words, HasSubstr("recover --missing sw4"));
}

TEST_F(RecoveryPlanTest, AfterADownNobodyIsSentUpToBeStopped) {
  begin_without_sw3();
  EXPECT_TRUE(fenced(situation(), fleet.nodes[0]));
  EXPECT_TRUE(fenced(situation(), fleet.nodes[2]));
  record.apply(Put{{{fact::kIncarnation, 2U}}});
  EXPECT_FALSE(fenced(situation(), fleet.nodes[0]));
  EXPECT_FALSE(fenced(situation(), fleet.nodes[2]));
}

}  // namespace recover_test
}  // namespace skep::coordinator
