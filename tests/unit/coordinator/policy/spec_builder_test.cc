#include "coordinator/policy/spec_builder.h"

#include <gmock/gmock.h>

#include "coordinator/model/fleet.h"
#include "coordinator/model/servers.h"
#include "coordinator/policy/gate_join.h"
#include "coordinator/policy/gate_network.h"
#include "coordinator/policy/gate_swarm.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/plan.h"
#include "coordinator/policy/plan_bootstrap.h"
#include "coordinator/policy/plan_disk.h"
#include "coordinator/policy/why.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace spec_builder_test {

class GoalTest : public testing::Test {
 protected:
  GoalTest() {
    record.apply(Put{{{fact::kClusterId, ClusterId("00112233aabbccdd")},
                      {fact::kPrivateAddress.of(NodeId("sw1")), "10.77.0.11"},
                      {fact::kPrivateAddress.of(NodeId("sw2")), "10.77.0.12"}}});
  }
  Situation situation() const { return {config, request, record, fleet, {}}; }
  protocol::NodeSpec goal_of(const NodeState& one) const {
    return goal(situation(), common_goal(situation(), means), one);
  }

  /// It stood, and every manager is outside.
  void leave_the_swarm() {
    record.apply(Begin{{.node = node(1), .params = SwarmInitIntent{1}}});
    record.apply(End{node(1), SwarmInitIntent{1}, IntentState::Done});
    for (NodeState& one : fleet.nodes) {
      one.phase = Phase::Speaking;
      one.rooms["swarm"].report.found.swarm.inactive = true;
    }
  }

  Config config = three_nodes();
  Request request{.aim = Aim::Up};
  Record record;
  Fleet fleet = make_fleet(config, Tick{});
  Means means;
};

TEST_F(GoalTest, NamesThePeersThatHaveAnAddressAndWaitsForNoOther) {
  const auto spec = goal_of(fleet.nodes[0]);

  ASSERT_EQ(spec.peers.size(), 2U);
  EXPECT_EQ(spec.self().overlay_address, "10.78.0.11");
  EXPECT_EQ(spec.peers[1].overlay_address, "10.78.0.12");
  EXPECT_EQ(spec.until, protocol::Stage::Prepared);
}

TEST_F(GoalTest, WhatFailedBehindAGateThatHasClosedSinceKeepsNobodyFromHisTurn) {
  NodeState& one = fleet.nodes[0];
  one.first_goal = 1;
  one.sent = {.until = protocol::Stage::Serving};
  hear(one,
       protocol::Report{.goal = 1,
                        .room = RoomName("galera"),
                        .stage = protocol::Stage::Serving,
                        .state = protocol::RoomState::Failed},
       Tick{});
  const Tick later = Tick{} + 2 * kFailedSlowly;
  EXPECT_TRUE(stuck(one, later));
  one.sent->until = protocol::Stage::Networked;
  EXPECT_FALSE(stuck(one, later));
}

TEST_F(GoalTest, TakesImagesFromTheGroundsRegistry) {
  means.ground.registry = "10.77.0.1:5000";

  const auto spec = goal_of(fleet.nodes[0]);

  EXPECT_EQ(spec.consul.image, "10.77.0.1:5000/consul:1.15");
  EXPECT_EQ(spec.engine.images.size(), 3U);
  EXPECT_EQ(image_name("10.77.0.1:5000", "quay.io/org/x:1"), "quay.io/org/x:1");
  EXPECT_EQ(image_name("", "consul:1.15"), "consul:1.15");
}

TEST_F(GoalTest, ASwarmThatEveryManagerHasLeftIsMadeAnewInARoundOfItsOwn) {
  record.apply(Put{{{fact::kSwarmId, "s"}}});
  leave_the_swarm();
  NodeState& last = fleet.nodes[2];
  last.rooms["swarm"].report.found = {};
  EXPECT_FALSE(swarm_is_gone(situation()));

  last.rooms["swarm"].report.found.swarm.inactive = true;
  last.health = protocol::Health{};
  last.health->galera.container_running = true;
  EXPECT_FALSE(swarm_is_gone(situation()));

  last.health.reset();
  const auto planned = plan(situation());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::IncarnationStarted);
  EXPECT_FALSE(planned->entries.empty());
  for (const Entry& entry : planned->entries) record.apply(entry);
  EXPECT_FALSE(swarm_is_gone(situation()));
  EXPECT_FALSE(opened(record, fact::kQuorateGate)) << "no Consul was seen to stand";
}

TEST_F(GoalTest, AConsulThatStandsStaysLetInWhereOnlyTheSwarmIsGone) {
  leave_the_swarm();
  NodeState& quorate = fleet.nodes[1];
  quorate.hello = protocol::Hello{};
  quorate.first_goal = 1;
  quorate.rooms["position"].report.stage = protocol::Stage::Prepared;
  quorate.rooms["consul"].report.stage = protocol::Stage::Quorate;
  quorate.rooms["swarm"].report.stage = protocol::Stage::Swarmed;
  quorate.rooms["position"].proved_goal = quorate.rooms["consul"].proved_goal = 1;

  const auto planned = plan(situation());
  ASSERT_TRUE(planned);
  for (const Entry& entry : planned->entries) record.apply(entry);
  EXPECT_TRUE(opened(record, fact::kQuorateGate));
}

// sw9 was given up by `skep replace` and taken out of skep.yaml in the middle of what it did.
TEST_F(GoalTest, WhatAMachineThatIsGoneHadBegunIsBegunByAnother) {
  NodeState& other = fleet.nodes[1];
  other.phase = Phase::Speaking;
  other.hello = protocol::Hello{};
  other.first_goal = 1;
  const auto proves = [&](const char* room, protocol::Stage stage) {
    other.rooms[room].report.stage = stage;
    other.rooms[room].proved_goal = 1;
  };
  proves("position", protocol::Stage::Prepared);
  proves("consul", protocol::Stage::Quorate);
  const auto apply_next = [&]() -> std::optional<EventKind> {
    const auto planned = plan(situation());
    if (!planned) return std::nullopt;
    for (const Entry& entry : planned->entries) record.apply(entry);
    return planned->event;
  };

  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw9")), "k"}}});
  record.apply(Begin{{.node = node(9), .params = SwarmInitIntent{1}}});
  EXPECT_EQ(apply_next(), EventKind::EpochRaised);
  EXPECT_EQ(apply_next(), std::nullopt) << "it may come back";
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw9")), kUnset}}});
  EXPECT_EQ(apply_next(), EventKind::SwarmInitStarted);
  EXPECT_EQ(record.open(IntentKind::SwarmInit, node(9)), nullptr);
  EXPECT_TRUE(gate_swarm(situation(), other).open);

  record.apply(End{node(2), SwarmInitIntent{1}, IntentState::Done});
  record.apply(Begin{{.node = node(9), .params = NetworkCreateIntent{1}}});
  proves("swarm", protocol::Stage::Swarmed);
  EXPECT_EQ(apply_next(), EventKind::NetworkCreateStarted);
  EXPECT_NE(record.open(IntentKind::NetworkCreate, node(2)), nullptr);

  record.apply(Begin{{.node = node(9), .params = BootstrapIntent{.epoch = 1}}});
  EXPECT_EQ(apply_next(), EventKind::BootstrapFailed);
  EXPECT_EQ(apply_next(), EventKind::EpochRaised);
}

// A misspelled name had made it one of the managers.
TEST_F(GoalTest, TheOverlayIsCreatedByAnotherWhereWhoHadBegunBecameAWorker) {
  config.nodes.push_back({.name = node(4)});
  fleet = make_fleet(config, Tick{});
  NodeState& manager = fleet.nodes[1];
  manager.phase = Phase::Speaking;
  manager.hello = protocol::Hello{};
  manager.first_goal = 1;
  for (const auto& [room, stage] : {std::pair("position", protocol::Stage::Prepared),
                                    std::pair("consul", protocol::Stage::Quorate),
                                    std::pair("swarm", protocol::Stage::Swarmed)}) {
    manager.rooms[room].report.stage = stage;
    manager.rooms[room].proved_goal = 1;
  }
  record.apply(Put{{{fact::kEpoch, 1U}}});
  record.apply(Begin{{.node = node(2), .params = SwarmInitIntent{1}}});
  record.apply(End{node(2), SwarmInitIntent{1}, IntentState::Done});
  record.apply(Begin{{.node = node(4), .params = NetworkCreateIntent{1}}});

  const auto planned = plan(situation());

  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::NetworkCreateStarted);
  EXPECT_EQ(planned->node, node(2));
}

TEST_F(GoalTest, WhoWaitsForANodeThatTheYamlDoesNotNameIsToldWhatToDo) {
  const std::string name_it =
      "sw9 is not in skep.yaml any more. Name it there again, then `skep up`";
  const NodeState& waits = fleet.nodes[0];
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw9")), "k"}}});
  record.apply(Begin{{.node = node(9), .params = SwarmInitIntent{1}}});
  record.apply(Begin{{.node = node(9), .params = NetworkCreateIntent{1}}});
  record.apply(Put{{{fact::kEpoch, 1U}}});
  record.apply(Begin{{.node = node(9), .params = BootstrapIntent{.epoch = 1}}});

  EXPECT_THAT(gate_swarm(situation(), waits).words, testing::EndsWith(name_it));
  EXPECT_THAT(gate_network(situation(), waits).words, testing::EndsWith(name_it));
  EXPECT_THAT(gate_join(situation(), waits).words, testing::EndsWith(name_it));
  EXPECT_TRUE(gate_swarm(situation(), waits).refused) << "this command never hears of it";
  EXPECT_TRUE(gate_network(situation(), waits).refused);
  EXPECT_TRUE(gate_join(situation(), waits).refused);
  config.provider = ProviderKind::Hosts;
  EXPECT_THAT(gate_swarm(situation(), waits).words, testing::HasSubstr("`skep replace sw9`"));
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw9")), kUnset}}});
  EXPECT_FALSE(gate_swarm(situation(), waits).refused) << "another makes it";
}

// Its seed was not known to have come about, and the others' folders are empty.
TEST_F(GoalTest, NobodySeedsAnewWhileTheYamlLacksWhoHadBegunTo) {
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw9")), "k"}, {fact::kEpoch, 2U}}});
  record.apply(Begin{{.node = node(9), .params = BootstrapIntent{.epoch = 1}}});
  record.apply(End{node(9), BootstrapIntent{.epoch = 1}, IntentState::Failed});
  const std::string refusal = "nobody seeds: sw9 had begun to, and may hold rows since";
  EXPECT_THAT(who_seeds(situation()).gate.words, testing::StartsWith(refusal));
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw9")), kUnset}}});
  EXPECT_THAT(who_seeds(situation()).gate.words, testing::Not(testing::HasSubstr("sw9")));
}

TEST_F(GoalTest, AnEngineThatAnswersNobodyAnyMoreIsRestartedByAPerson) {
  const std::string restart = "skep ssh sw1 -- systemctl restart docker";
  NodeState& one = fleet.nodes[0];
  one.phase = Phase::Speaking;
  one.health = protocol::Health{};
  one.health->engine_answers = false;
  NodeView young;
  explain(situation(), one, young);
  EXPECT_THAT(young.why.explanation.fix, testing::Not(testing::Contains(restart)))
      << "it never answered yet";
  record.apply(Put{{{fact::kMember.of(NodeId("sw1")), 1U}}});
  NodeView member;
  explain(situation(), one, member);
  EXPECT_THAT(member.why.explanation.fix, testing::Contains(restart));

  record.apply(Put{{{fact::kStateUuid, "u"}}});
  protocol::GaleraSample& sample = one.health->galera;
  sample.container_running = sample.answered = sample.ready = true;
  sample.state = "Synced";
  sample.cluster_status = "Primary";
  sample.state_uuid = "u";
  NodeView serving;
  explain(situation(), one, serving);
  EXPECT_THAT(serving.why.explanation.fix, testing::Not(testing::Contains(restart)))
      << "its member serves";
}

TEST_F(GoalTest, OfAMachineThatDoesNotBootTheConsoleTells) {
  NodeState& one = fleet.nodes[0];
  one.phase = Phase::Booting;
  one.machine = Machine{.node = node(1), .kind = "vm", .running = true, .console = "(initramfs)"};
  NodeView view;
  explain(situation(), one, view);
  EXPECT_THAT(view.why.explanation.evidence,
              testing::Contains("its console says last: (initramfs)"));
  EXPECT_THAT(view.why.explanation.fix,
              testing::Contains("skep local console sw1  # what its boot printed"));
}

TEST_F(GoalTest, WhatToDoAboutAFailureIsToldWhileTheRoomTriesAgain) {
  NodeState& one = fleet.nodes[0];
  protocol::Report told{
      .room = RoomName("mount"),
      .stage = protocol::Stage::Prepared,
      .state = protocol::RoomState::Failed,
      .words = "it does not mount",
      .reason = Reason::MountFailed,
      .explanation = {.evidence = {"bad superblock"}, .fix = {"skep replace sw1"}}};
  hear(one, told, Tick{});
  told.state = protocol::RoomState::Working;
  told.words = "look";
  told.reason = Reason::None;
  told.explanation = {};
  one.phase = Phase::Speaking;
  hear(one, told, Tick{});
  NodeView view;
  explain(situation(), one, view);
  EXPECT_THAT(view.why.explanation.evidence,
              testing::IsSupersetOf({"mount: it does not mount", "bad superblock"}));
  EXPECT_THAT(view.why.explanation.fix, testing::Contains("skep replace sw1"));
  EXPECT_EQ(view.why.reason, Reason::MountFailed);
}

TEST_F(GoalTest, WhoIsNoManagerIsGivenAWorkersToken) {
  config.nodes.push_back({.name = node(4)});
  fleet = make_fleet(config, Tick{});
  record.apply(
      Put{{{fact::kPrivateAddress.of(NodeId("sw4")), "10.77.0.14"}, {fact::kSwarmId, "s"}}});
  record.apply(Begin{{.node = node(1), .params = SwarmInitIntent{1}}});
  record.apply(End{node(1), SwarmInitIntent{1}, IntentState::Done});
  fleet.nodes[0].rooms["swarm"].report.secrets = {.manager = Secret("m"), .worker = Secret("w")};
  EXPECT_EQ(goal_of(fleet.nodes[1]).swarm.join_token.reveal(), "m");
  EXPECT_EQ(goal_of(fleet.nodes[3]).swarm.join_token.reveal(), "w");
}

TEST_F(GoalTest, ADiskThatWasGivenIsToldToItsNodeUntilTheClaimStands) {
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw1")), "k"}}});
  record.apply(Begin{{.node = node(1), .params = DiskGrantIntent{"SK-0007"}}});
  EXPECT_EQ(goal_of(fleet.nodes[0]).disk.given, "SK-0007");
  EXPECT_FALSE(goal_of(fleet.nodes[1]).disk.given);
  EXPECT_FALSE(end_gift(situation()));

  NodeState& taker = fleet.nodes[0];
  taker.first_goal = 1;
  RoomSeen& room = taker.rooms["partition"];
  room.proved_goal = 1;
  room.report.found.partition.serial = "SK-0007";
  const auto ended = end_gift(situation());
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->event, EventKind::DiskClaimed);
  for (const Entry& entry : ended->entries) record.apply(entry);
  // Used once: what somebody writes on it later is not given.
  EXPECT_FALSE(goal_of(fleet.nodes[0]).disk.given);
  EXPECT_EQ(record.intents.back().state, IntentState::Done);
}

TEST_F(GoalTest, ADiskThatWasGivenWhereAnotherIsClaimedIsNotWaitedFor) {
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw1")), "k"}}});
  record.apply(Begin{{.node = node(1), .params = DiskGrantIntent{"SK-0007"}}});
  NodeState& taker = fleet.nodes[0];
  taker.first_goal = 1;
  RoomSeen& room = taker.rooms["partition"];
  room.proved_goal = 1;
  room.report.found.partition.serial = "SK-0001";

  const auto ended = end_gift(situation());

  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->event, EventKind::DiskNotClaimed);
  EXPECT_EQ(std::get<End>(ended->entries[0]).state, IntentState::Failed);
}

TEST_F(GoalTest, ADiskThatWasGivenOnAMachineThatIsGoneIsNotAskedOfTheNext) {
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw1")), "k"}}});
  record.apply(Begin{{.node = node(1), .params = DiskGrantIntent{"SK-0007"}}});
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw1")), kUnset}}});

  const auto ended = end_gift(situation());

  ASSERT_TRUE(ended);
  for (const Entry& entry : ended->entries) record.apply(entry);
  EXPECT_FALSE(goal_of(fleet.nodes[0]).disk.given);
}

TEST_F(GoalTest, OfAnotherHistoryThanThePinnedOneItIsSaidWhatAPersonMayDo) {
  record.apply(Put{{{fact::kStateUuid, "p"}}});
  fleet.nodes[1].phase = Phase::Speaking;
  fleet.nodes[1].health = protocol::Health{
      .galera = {
          .answered = true, .state = "Synced", .cluster_status = "Primary", .state_uuid = "u"}};
  EXPECT_THAT(alarm(situation()).value().message, testing::HasSubstr("save what is wanted on sw2"));
}

TEST_F(GoalTest, WhoServesWhatThisLedgerNeverSeededIsToldAtOnce) {
  NodeState& server = fleet.nodes[1];
  server.phase = Phase::Speaking;
  server.health = protocol::Health{
      .galera = {
          .answered = true, .state = "Synced", .cluster_status = "Primary", .state_uuid = "u"}};
  EXPECT_THAT(alarm(situation()).value().message,
              testing::HasSubstr("sw2 serves state UUID u, which this ledger"));

  // Its own first seeder is Synced before the ledger knows the UUID.
  record.apply(Begin{{.node = node(2), .params = BootstrapIntent{.epoch = 1}}});
  EXPECT_FALSE(alarm(situation()));
}

TEST_F(GoalTest, TheWordsOfAGateAreNoOtherGoal) {
  const auto spec = goal_of(fleet.nodes[0]);
  auto words = spec;
  words.waits_for = "something else";
  words.wait_reason = Reason::AwaitingDonor;
  words.galera.highest_seqno = 99;
  auto further = spec;
  further.until = protocol::Stage::Quorate;

  EXPECT_TRUE(same_goal(spec, words));
  EXPECT_FALSE(same_goal(spec, further));
}

TEST_F(GoalTest, OnlyTheSeederOfTheOpenEpochIsToldToSeed) {
  record.apply(Put{{{fact::kEpoch, 3U}, {fact::kQuorateGate, 1U}, {fact::kSwarmId, "s"}}});
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    record.apply(Begin{{.node = node(1), .params = params}});
    record.apply(End{node(1), params});
  }
  record.apply(Begin{{.node = node(2), .params = BootstrapIntent{.epoch = 3}}});

  const auto other = goal_of(fleet.nodes[0]);
  const auto seeder = goal_of(fleet.nodes[1]);

  EXPECT_EQ(other.galera.seed, protocol::SeedKind::None);
  EXPECT_FALSE(other.galera.run);
  EXPECT_EQ(other.galera.epoch, 3U);
  EXPECT_EQ(seeder.galera.seed, protocol::SeedKind::Empty);
  EXPECT_EQ(seeder.galera.seeder, node(2));
  EXPECT_TRUE(seeder.galera.run);
}

TEST_F(GoalTest, AJoinerThatWasToldToJoinStartsThoughNoDonorIsSeen) {
  record.apply(Put{{{fact::kStateUuid, "u"},
                    {fact::kQuorateGate, 1U},
                    {fact::kBootstrapGate, 1U},
                    {fact::kSwarmId, "s"},
                    {fact::kJoinAllowed.of(NodeId("sw2")), 1U}}});
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    record.apply(Begin{{.node = node(1), .params = params}});
    record.apply(End{node(1), params});
  }

  const auto joiner = goal_of(fleet.nodes[1]);
  const auto other = goal_of(fleet.nodes[2]);

  EXPECT_EQ(joiner.until, protocol::Stage::Serving);
  EXPECT_TRUE(joiner.galera.run);
  EXPECT_EQ(other.until, protocol::Stage::Networked);
  EXPECT_EQ(other.waits_for, "waits for a Synced donor: no member is one now");
  EXPECT_EQ(other.wait_reason, Reason::AwaitingDonor);
}

TEST_F(GoalTest, APrimaryOfAnotherHistoryIsAnAlarmAndAJoinerThatNamesNoneYetIsNot) {
  record.apply(Put{{{fact::kStateUuid, "u"}}});
  fleet.nodes[2].phase = Phase::Speaking;
  fleet.nodes[2].health = protocol::Health{
      .galera = {.answered = true, .state = "Joining", .cluster_status = "Primary"}};
  EXPECT_FALSE(alarm(situation()));

  fleet.nodes[2].health->galera.state_uuid = "v";
  EXPECT_THAT(alarm(situation()).value().message,
              testing::HasSubstr("sw3 is Primary with state UUID v"));
}

TEST_F(GoalTest, WhoJoinsIsToldOfTheDonorThatServesMeanwhile) {
  record.apply(Put{{{fact::kStateUuid, "u"}}});
  fleet.nodes[0].phase = Phase::Speaking;
  fleet.nodes[0].health = protocol::Health{.galera = {.container_running = true,
                                                      .answered = true,
                                                      .state = "Donor/Desynced",
                                                      .cluster_status = "Primary",
                                                      .state_uuid = "u",
                                                      .ready = true}};
  NodeView joiner{.name = node(2), .stage = protocol::Stage::Networked};

  explain(situation(), fleet.nodes[1], joiner);

  EXPECT_EQ(joiner.why.impact,
            "vega serves on 1 of 3 nodes; no other node may be taken out until it is back");
}

TEST_F(GoalTest, WhyNamesTheGateAndNotTheRoomBehindIt) {
  fleet.nodes[1].phase = Phase::Speaking;
  fleet.nodes[1].rooms["galera"].report = {.room = RoomName("galera"),
                                           .state = protocol::RoomState::Waiting};
  NodeView held{.name = node(2), .stage = protocol::Stage::Networked};
  held.doing = "its disk is too small";
  held.gate = Reason::DiskTooSmall;

  explain(situation(), fleet.nodes[1], held);

  EXPECT_EQ(held.why.explanation.cause, "its disk is too small");
}

TEST_F(GoalTest, NobodyJoinsBesideAJoinerWhileOneMemberHasTheData) {
  record.apply(Put{{{fact::kStateUuid, "u"}, {fact::kJoinAllowed.of(NodeId("sw2")), 1U}}});
  const auto speaks = [this](std::size_t index, protocol::GaleraSample sample) {
    fleet.nodes[index].phase = Phase::Speaking;
    fleet.nodes[index].health = protocol::Health{.galera = std::move(sample)};
  };
  const protocol::GaleraSample synced{.container_running = true,
                                      .answered = true,
                                      .state = "Synced",
                                      .cluster_status = "Primary",
                                      .state_uuid = "u"};
  speaks(0, synced);
  EXPECT_TRUE(outvoted_by_joiners(situation()));

  // Between two starts it does not run; its agent starts it again.
  speaks(1, {});
  EXPECT_TRUE(outvoted_by_joiners(situation()));
  record.apply(Put{{{fact::kBootstrapGate, 1U}}});
  fleet.nodes[0].health->galera.last_committed = 1;
  EXPECT_THAT(gate_join(situation(), fleet.nodes[2]).words, testing::HasSubstr("to end (sw2)"));
  record.apply(Put{{{fact::kMember.of(NodeId("sw2")), 1U}}});
  speaks(1, synced);
  EXPECT_FALSE(outvoted_by_joiners(situation()));
}

TEST_F(GoalTest, AMemberThatTakesACopyIsNoVoiceForAnotherJoiner) {
  record.apply(Put{{{fact::kStateUuid, "u"},
                    {fact::kMember.of(NodeId("sw1")), 1U},
                    {fact::kMember.of(NodeId("sw2")), 1U}}});
  const auto speaks = [this](std::size_t index, protocol::GaleraSample sample) {
    fleet.nodes[index].phase = Phase::Speaking;
    fleet.nodes[index].health = protocol::Health{.galera = std::move(sample)};
  };
  const protocol::GaleraSample synced{.container_running = true,
                                      .answered = true,
                                      .state = "Synced",
                                      .cluster_status = "Primary",
                                      .state_uuid = "u"};
  speaks(0, synced);
  speaks(1, synced);
  EXPECT_FALSE(outvoted_by_joiners(situation()));

  speaks(1, {.container_running = true});
  EXPECT_TRUE(outvoted_by_joiners(situation()));
}

TEST_F(GoalTest, AMemberThatLostItsStateWaitsForTheOtherCopyAndNotForALastView) {
  record.apply(Put{{{fact::kStateUuid, "u"},
                    {fact::kQuorateGate, 1U},
                    {fact::kBootstrapGate, 1U},
                    {fact::kSwarmId, "s"},
                    {fact::kMember.of(NodeId("sw1")), 1U},
                    {fact::kMember.of(NodeId("sw2")), 1U},
                    {fact::kMember.of(NodeId("sw3")), 1U}}});
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    record.apply(Begin{{.node = node(1), .params = params}});
    record.apply(End{node(1), params});
  }
  const auto speaks = [this](std::size_t index, protocol::GaleraSample sample) {
    fleet.nodes[index].phase = Phase::Speaking;
    fleet.nodes[index].health = protocol::Health{.galera = std::move(sample)};
  };
  speaks(0, {.container_running = true,
             .answered = true,
             .state = "Synced",
             .cluster_status = "Primary",
             .state_uuid = "u",
             .last_committed = 9});
  speaks(1, {.container_running = true});
  speaks(2, {});
  fleet.nodes[2].rooms["galera"].report.found.galera.stateless = true;
  EXPECT_FALSE(goal_of(fleet.nodes[2]).galera.run);
  EXPECT_TRUE(goal_of(fleet.nodes[1]).galera.run);

  speaks(0, {.container_running = true});
  EXPECT_TRUE(goal_of(fleet.nodes[2]).galera.run);
}

TEST_F(GoalTest, ServersAreAnOddNumberOfFiveAtMost) {
  EXPECT_EQ(servers(1), 1U);
  EXPECT_EQ(servers(2), 2U);
  EXPECT_EQ(servers(3), 3U);
  EXPECT_EQ(servers(4), 3U);
  EXPECT_EQ(servers(9), 5U);
}

class PermitTest : public GoalTest {
 protected:
  PermitTest() {
    record.apply(Put{{{fact::kStateUuid, kUuid}}});
    for (NodeState& one : fleet.nodes) {
      one.phase = Phase::Speaking;
      one.heard = Tick{};
      one.samples = 2;
      one.health.emplace();
      one.health->good_samples = 2;
      one.health->galera = {.container_running = true,
                            .answered = true,
                            .state = "Synced",
                            .cluster_status = "Primary",
                            .state_uuid = kUuid,
                            .size = 3,
                            .last_committed = 10,
                            .ready = true};
    }
  }
  void ask(std::size_t index) {
    RoomSeen& room = fleet.nodes[index].rooms["engine"];
    room.report.state = protocol::RoomState::Waiting;
    room.report.reason = Reason::PermitRequired;
  }
  const std::string kUuid = "6f1d2c3a-7b1e-11f0-9d55-000000000001";
};

TEST_F(PermitTest, GoesToOneNodeAtATime) {
  ask(1);
  ask(2);
  ASSERT_NE(who_gets_permit(situation()), nullptr);
  EXPECT_EQ(who_gets_permit(situation())->name, node(2));

  record.apply(Begin{{.node = node(2), .params = PermitIntent{1, RoomName("engine")}}});
  EXPECT_EQ(who_gets_permit(situation()), nullptr);
}

TEST_F(PermitTest, OfAnOldLedgerThatItsHolderKnowsToBeOverIsTakenBack) {
  ask(1);
  record.apply(Put{{{fact::kLastPermit, 27U}}});
  record.apply(Begin{{.node = node(2), .params = PermitIntent{27, RoomName("engine")}}});
  NodeState& holder = fleet.nodes[1];
  holder.sent.emplace();
  holder.hello.emplace();
  holder.hello->kept.goal = 60;
  holder.goal_at = Tick{} - kPermitUnused;
  EXPECT_TRUE(is_spent(situation(), holder));
  // It may not have come to it yet.
  holder.goal_at = Tick{};
  EXPECT_FALSE(is_spent(situation(), holder));
  // Given since it spoke first: it takes it.
  holder.goal_at = Tick{} - kPermitUnused;
  holder.hello->kept.goal = 26;
  EXPECT_FALSE(is_spent(situation(), holder));
}

// Its database serves on, and its Consul is away.
TEST_F(PermitTest, WaitsForAServerWithoutWhichThereWouldBeNoMajority) {
  ask(0);
  for (NodeState& node : fleet.nodes) node.health->consul_role = protocol::ConsulRole::Voter;
  ASSERT_NE(who_gets_permit(situation()), nullptr);
  fleet.nodes[1].health->consul_role = protocol::ConsulRole::None;
  EXPECT_EQ(who_gets_permit(situation()), nullptr);
  EXPECT_EQ(permit_waits_for(situation(), fleet.nodes[0]),
            "a majority of Consul's voters without it");
  // Who lacks it himself may be mended.
  ask(1);
  EXPECT_EQ(who_gets_permit(situation())->name, node(2));
}

TEST_F(PermitTest, WhileARaftIsDownIsOnlyForWhatMayBringItBack) {
  fleet.nodes[0].rooms["settings"].report = {.stage = protocol::Stage::Serving,
                                             .state = protocol::RoomState::Waiting,
                                             .reason = Reason::PermitRequired};
  EXPECT_EQ(who_gets_permit(situation()), nullptr);
  ask(0);
  EXPECT_NE(who_gets_permit(situation()), nullptr);
}

TEST_F(PermitTest, IsNotGivenToAVoterThatSaysItIsNeeded) {
  ask(0);
  fleet.nodes[0].rooms["consul"].report.found.consul.needed_for_quorum = true;
  EXPECT_EQ(who_gets_permit(situation()), nullptr);
}

// A third, whom skep.yaml names no more, votes still.
TEST_F(PermitTest, OfTwoVotersWaitsForTheSecondWhereOneSaysItIsNeeded) {
  fleet.nodes.pop_back();
  for (NodeState& one : fleet.nodes) one.health->galera.size = 2;
  ask(0);
  fleet.nodes[0].health->consul_role = protocol::ConsulRole::Voter;
  EXPECT_NE(who_gets_permit(situation()), nullptr) << "of two none can ever be spared";
  fleet.nodes[0].rooms["consul"].report.found.consul.needed_for_quorum = true;
  EXPECT_EQ(who_gets_permit(situation()), nullptr);
  fleet.nodes[1].health->consul_role = protocol::ConsulRole::Voter;
  EXPECT_NE(who_gets_permit(situation()), nullptr);
}

TEST_F(PermitTest, GoesToOneOfTwoManagersWhoseEnginesHang) {
  fleet.nodes[0].health->swarm_role = protocol::SwarmRole::Manager;
  ask(1);
  protocol::Report& engine = fleet.nodes[1].rooms["engine"].report;
  engine.room = RoomName("engine");
  EXPECT_NE(who_gets_permit(situation()), nullptr);
  engine.found.engine.responsive = true;
  EXPECT_EQ(who_gets_permit(situation()), nullptr) << "it answers, and would gain no vote";
}

TEST_F(PermitTest, ThatIsWaitedForDoesNotHideWhatAPersonHasToDo) {
  ask(0);
  RoomSeen& galera = fleet.nodes[0].rooms["galera"];
  galera.report = {.stage = protocol::Stage::Serving,
                   .state = protocol::RoomState::Waiting,
                   .reason = Reason::AgentLockedOut};
  EXPECT_EQ(hindered(fleet.nodes[0]), &galera);
}

TEST_F(PermitTest, IsNumberedAboveWhatAnOldLedgerMayHaveGivenBefore) {
  record.apply(Put{{{fact::kQuorateGate, 1U}, {fact::kBootstrapGate, 1U}, {fact::kEpoch, 1U}}});
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    record.apply(Begin{{.node = node(1), .params = params}});
    record.apply(End{node(1), params});
  }
  record.apply(Begin{{.node = node(1), .params = BootstrapIntent{.epoch = 1}}});
  record.apply(End{node(1), BootstrapIntent{.epoch = 1}, IntentState::Done});
  record.apply(Put{{{fact::kLastPermit, 3U}, {fact::kGeneration, 41U}}});
  ask(1);

  const auto planned = plan(situation());

  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, EventKind::PermitGranted);
  EXPECT_EQ(Facts(std::get<Put>(planned->entries[0]).facts).get(fact::kLastPermit), 42U);
}

TEST_F(PermitTest, IsOverInTheLedgerOnlyOnceItsHolderKnows) {
  record.apply(Put{{{fact::kLastPermit, 7U}}});
  record.apply(Begin{{.node = node(2), .params = PermitIntent{7, RoomName("engine")}}});
  NodeState& holder = fleet.nodes[1];
  holder.sent = protocol::NodeSpec{};
  holder.assign.permit = permit_for(record, node(2));
  holder.assign.goal = 4;
  holder.heard_goal = 4;
  ASSERT_TRUE(holder.assign.permit);
  EXPECT_FALSE(knows_that_it_is_over(holder));

  record.apply(Put{{{fact::kRevokedPermit, 7U}}});
  EXPECT_TRUE(taken_back(record, node(2)));
  EXPECT_FALSE(permit_for(record, node(2)));
  EXPECT_EQ(who_gets_permit(situation()), nullptr);
  holder.assign.permit.reset();
  holder.assign.goal = 5;
  EXPECT_FALSE(knows_that_it_is_over(holder));

  holder.heard_goal = 5;
  EXPECT_TRUE(knows_that_it_is_over(holder));
}

TEST_F(PermitTest, IsNotKeptByWhoWaitsForAnImageThatCannotBePulled) {
  NodeState& holder = fleet.nodes[1];
  holder.first_goal = 1;
  const auto say = [&](const char* room, protocol::RoomState state) {
    const protocol::Report report{
        .goal = 1, .room = RoomName(room), .stage = protocol::Stage::Serving, .state = state};
    hear(holder, report, Tick{});
  };
  say("galera", protocol::RoomState::Proved);
  say("settings", protocol::RoomState::Working);
  EXPECT_FALSE(serves_again(situation(), holder)) << "it may be about to restart its member";
  say("settings", protocol::RoomState::Failed);
  EXPECT_TRUE(serves_again(situation(), holder));
  say("engine", protocol::RoomState::Working);
  EXPECT_FALSE(serves_again(situation(), holder)) << "it restarts its engine by that permit";
}

TEST_F(PermitTest, IsNotGivenWhileAnotherNodeDoesNotServe) {
  ask(1);
  fleet.nodes[2].health->galera.state = "Joiner";

  EXPECT_EQ(who_gets_permit(situation()), nullptr);
}

TEST_F(PermitTest, IsNotGivenByTheSampleOfANodeThatHasGreetedSince) {
  ask(1);
  NodeState& other = fleet.nodes[2];
  hear(other, protocol::Hello{.node = other.name, .boot_id = "next"}, Tick{});
  EXPECT_EQ(permit_waits_for(situation(), fleet.nodes[1]), "sw3 to serve");

  protocol::Health sample = *other.health;
  sample.boot_id = "next";
  hear(other, sample, Tick{});
  EXPECT_EQ(permit_waits_for(situation(), fleet.nodes[1]), "");
}

TEST_F(PermitTest, IsNotGivenWhileAnotherNodeMissesItsHeartbeat) {
  ask(1);
  fleet.nodes[2].heard = Tick{} - Duration(4'000);

  EXPECT_EQ(who_gets_permit(situation()), nullptr);
}

}  // namespace spec_builder_test
}  // namespace skep::coordinator
