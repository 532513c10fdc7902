#include "coordinator/policy/spec_builder.h"

#include <gmock/gmock.h>

#include "coordinator/limits.h"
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
    record.apply(Put{{{"cluster", "00112233aabbccdd"},
                      {"node/sw1/private_address", "10.77.0.11"},
                      {"node/sw2/private_address", "10.77.0.12"}}});
  }
  Situation situation() const { return {config, request, record, fleet, {}}; }
  protocol::NodeSpec goal_of(const NodeState& one) const {
    return goal(situation(), common_goal(situation(), means), one);
  }

  /// It stood, and every manager is outside.
  void leave_the_swarm() {
    record.apply(Begin{{.kind = "swarm-init", .node = node(1), .detail = "round 1"}});
    record.apply(End{"swarm-init", node(1), "round 1", IntentState::Done, "s"});
    for (NodeState& one : fleet.nodes) {
      one.phase = Phase::Speaking;
      one.rooms["swarm"].report.found["outside"] = "yes";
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
  EXPECT_NE(stuck(one, later), "");
  one.sent->until = protocol::Stage::Networked;
  EXPECT_EQ(stuck(one, later), "");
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
  record.apply(Put{{{"swarm_cluster", "s"}}});
  leave_the_swarm();
  NodeState& last = fleet.nodes[2];
  last.rooms["swarm"].report.found.clear();
  EXPECT_FALSE(swarm_is_gone(situation()));

  last.rooms["swarm"].report.found["outside"] = "yes";
  last.health = protocol::Health{};
  last.health->galera.container_running = true;
  EXPECT_FALSE(swarm_is_gone(situation()));

  last.health.reset();
  const auto planned = plan(situation());
  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, "round_begun");
  EXPECT_FALSE(planned->entries.empty());
  for (const Entry& entry : planned->entries) record.apply(entry);
  EXPECT_FALSE(swarm_is_gone(situation()));
  EXPECT_FALSE(opened(record, "quorate")) << "no Consul was seen to stand";
}

TEST_F(GoalTest, AConsulThatStandsStaysLetInWhereOnlyTheSwarmIsGone) {
  leave_the_swarm();
  NodeState& quorate = fleet.nodes[1];
  quorate.hello = protocol::Hello{};
  quorate.first_goal = 1;
  quorate.rooms["census"].report.stage = protocol::Stage::Prepared;
  quorate.rooms["consul"].report.stage = protocol::Stage::Quorate;
  quorate.rooms["swarm"].report.stage = protocol::Stage::Swarmed;
  quorate.rooms["census"].proved_goal = quorate.rooms["consul"].proved_goal = 1;

  const auto planned = plan(situation());
  ASSERT_TRUE(planned);
  for (const Entry& entry : planned->entries) record.apply(entry);
  EXPECT_TRUE(opened(record, "quorate"));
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
  proves("census", protocol::Stage::Prepared);
  proves("consul", protocol::Stage::Quorate);
  const auto apply_next = [&] {
    const auto planned = plan(situation());
    if (!planned) return std::string("nothing");
    for (const Entry& entry : planned->entries) record.apply(entry);
    return planned->event;
  };

  record.apply(Put{{{"node/sw9/agent_key", "k"}}});
  record.apply(Begin{{.kind = "swarm-init", .node = node(9), .detail = "round 1"}});
  EXPECT_EQ(apply_next(), "epoch_raised");
  EXPECT_EQ(apply_next(), "nothing") << "it may come back";
  record.apply(Put{{{"node/sw9/agent_key", ""}}});
  EXPECT_EQ(apply_next(), "swarm-init_begun");
  EXPECT_EQ(record.open("swarm-init", node(9)), nullptr);
  EXPECT_TRUE(gate_swarm(situation(), other).open);

  record.apply(End{"swarm-init", node(2), "round 1", IntentState::Done, "s"});
  record.apply(Begin{{.kind = "network", .node = node(9), .detail = "round 1"}});
  proves("swarm", protocol::Stage::Swarmed);
  EXPECT_EQ(apply_next(), "network_begun");
  EXPECT_NE(record.open("network", node(2)), nullptr);

  record.apply(Begin{{.kind = "seed", .node = node(9), .detail = "epoch 1 empty sw9"}});
  EXPECT_EQ(apply_next(), "seed_failed");
  EXPECT_EQ(apply_next(), "epoch_raised");
}

// A misspelled name had made it one of the managers.
TEST_F(GoalTest, TheOverlayIsCreatedByAnotherWhereWhoHadBegunBecameAWorker) {
  config.nodes.push_back({.name = node(4)});
  fleet = make_fleet(config, Tick{});
  NodeState& manager = fleet.nodes[1];
  manager.phase = Phase::Speaking;
  manager.hello = protocol::Hello{};
  manager.first_goal = 1;
  for (const auto& [room, stage] : {std::pair("census", protocol::Stage::Prepared),
                                    std::pair("consul", protocol::Stage::Quorate),
                                    std::pair("swarm", protocol::Stage::Swarmed)}) {
    manager.rooms[room].report.stage = stage;
    manager.rooms[room].proved_goal = 1;
  }
  record.apply(Put{{{"epoch", "1"}}});
  record.apply(Begin{{.kind = "swarm-init", .node = node(2), .detail = "round 1"}});
  record.apply(End{"swarm-init", node(2), "round 1", IntentState::Done, "s"});
  record.apply(Begin{{.kind = "network", .node = node(4), .detail = "round 1"}});

  const auto planned = plan(situation());

  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, "network_begun");
  EXPECT_EQ(planned->node, node(2));
}

TEST_F(GoalTest, WhoWaitsForANodeThatTheYamlDoesNotNameIsToldWhatToDo) {
  const std::string name_it =
      "sw9 is not in skep.yaml any more. Name it there again, then `skep up`";
  const NodeState& waits = fleet.nodes[0];
  record.apply(Put{{{"node/sw9/agent_key", "k"}}});
  record.apply(Begin{{.kind = "swarm-init", .node = node(9), .detail = "round 1"}});
  record.apply(Begin{{.kind = "network", .node = node(9), .detail = "round 1"}});
  record.apply(Put{{{"epoch", "1"}}});
  record.apply(Begin{{.kind = "seed", .node = node(9), .detail = "epoch 1 empty sw9"}});

  EXPECT_THAT(gate_swarm(situation(), waits).words, testing::EndsWith(name_it));
  EXPECT_THAT(gate_network(situation(), waits).words, testing::EndsWith(name_it));
  EXPECT_THAT(gate_join(situation(), waits).words, testing::EndsWith(name_it));
  EXPECT_TRUE(gate_swarm(situation(), waits).refused) << "this command never hears of it";
  EXPECT_TRUE(gate_network(situation(), waits).refused);
  EXPECT_TRUE(gate_join(situation(), waits).refused);
  config.provider = ProviderKind::Hosts;
  EXPECT_THAT(gate_swarm(situation(), waits).words, testing::HasSubstr("`skep replace sw9`"));
  record.apply(Put{{{"node/sw9/agent_key", ""}}});
  EXPECT_FALSE(gate_swarm(situation(), waits).refused) << "another makes it";
}

// Its seed was not known to have come about, and the others' folders are empty.
TEST_F(GoalTest, NobodySeedsAnewWhileTheYamlLacksWhoHadBegunTo) {
  record.apply(Put{{{"node/sw9/agent_key", "k"}, {"epoch", "2"}}});
  record.apply(Begin{{.kind = "seed", .node = node(9), .detail = "epoch 1 empty sw9"}});
  record.apply(End{"seed", node(9), "epoch 1 empty sw9", IntentState::Failed, ""});
  const std::string refusal = "nobody seeds: sw9 had begun to, and may hold rows since";
  EXPECT_THAT(who_seeds(situation()).gate.words, testing::StartsWith(refusal));
  record.apply(Put{{{"node/sw9/agent_key", ""}}});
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
  EXPECT_THAT(young.why_next, testing::Not(testing::Contains(restart))) << "it never answered yet";
  record.apply(Put{{{"node/sw1/member", "1"}}});
  NodeView member;
  explain(situation(), one, member);
  EXPECT_THAT(member.why_next, testing::Contains(restart));

  record.apply(Put{{{"state_uuid", "u"}}});
  protocol::GaleraSample& sample = one.health->galera;
  sample.container_running = sample.answered = sample.ready = true;
  sample.state = "Synced";
  sample.cluster_status = "Primary";
  sample.state_uuid = "u";
  NodeView serving;
  explain(situation(), one, serving);
  EXPECT_THAT(serving.why_next, testing::Not(testing::Contains(restart))) << "its member serves";
}

TEST_F(GoalTest, OfAMachineThatDoesNotBootTheConsoleTells) {
  NodeState& one = fleet.nodes[0];
  one.phase = Phase::Booting;
  one.machine = Machine{.node = node(1), .kind = "vm", .running = true, .console = "(initramfs)"};
  NodeView view;
  explain(situation(), one, view);
  EXPECT_THAT(view.why_seen, testing::Contains("its console says last: (initramfs)"));
  EXPECT_THAT(view.why_next, testing::Contains("skep local console sw1|what its boot printed"));
}

TEST_F(GoalTest, WhatToDoAboutAFailureIsToldWhileTheRoomTriesAgain) {
  NodeState& one = fleet.nodes[0];
  protocol::Report told{
      .room = RoomName("mount"),
      .stage = protocol::Stage::Prepared,
      .state = protocol::RoomState::Failed,
      .words = "it does not mount\nseen   bad superblock\nnext   skep replace sw1"};
  hear(one, told, Tick{});
  told.state = protocol::RoomState::Working;
  told.words = "look";
  hear(one, told, Tick{});
  NodeView view;
  explain(situation(), one, view);
  EXPECT_THAT(view.why_seen, testing::IsSupersetOf({"mount: it does not mount", "bad superblock"}));
  EXPECT_THAT(view.why_next, testing::Contains("skep replace sw1"));
}

TEST_F(GoalTest, WhoIsNoManagerIsGivenAWorkersToken) {
  config.nodes.push_back({.name = node(4)});
  fleet = make_fleet(config, Tick{});
  record.apply(Put{{{"node/sw4/private_address", "10.77.0.14"}, {"swarm_cluster", "s"}}});
  record.apply(Begin{{.kind = "swarm-init", .node = node(1), .detail = "round 1"}});
  record.apply(End{"swarm-init", node(1), "round 1", IntentState::Done, "s"});
  fleet.nodes[0].rooms["swarm"].report.secrets = {{"join_manager", Secret("m")},
                                                  {"join_worker", Secret("w")}};
  EXPECT_EQ(goal_of(fleet.nodes[1]).swarm.join_token.reveal(), "m");
  EXPECT_EQ(goal_of(fleet.nodes[3]).swarm.join_token.reveal(), "w");
}

TEST_F(GoalTest, ADiskThatWasGivenIsToldToItsNodeUntilTheClaimStands) {
  record.apply(Put{{{"node/sw1/agent_key", "k"}}});
  record.apply(Begin{{.kind = "disk", .node = node(1), .detail = "SK-0007"}});
  EXPECT_EQ(goal_of(fleet.nodes[0]).disk.given, "SK-0007");
  EXPECT_FALSE(goal_of(fleet.nodes[1]).disk.given);
  EXPECT_FALSE(end_gift(situation()));

  NodeState& taker = fleet.nodes[0];
  taker.first_goal = 1;
  RoomSeen& room = taker.rooms["partition"];
  room.proved_goal = 1;
  room.report.found["serial"] = "SK-0007";
  const auto ended = end_gift(situation());
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->event, "disk_taken");
  for (const Entry& entry : ended->entries) record.apply(entry);
  // Used once: what somebody writes on it later is not given.
  EXPECT_FALSE(goal_of(fleet.nodes[0]).disk.given);
  EXPECT_EQ(record.intents.back().state, IntentState::Done);
}

TEST_F(GoalTest, ADiskThatWasGivenWhereAnotherIsClaimedIsNotWaitedFor) {
  record.apply(Put{{{"node/sw1/agent_key", "k"}}});
  record.apply(Begin{{.kind = "disk", .node = node(1), .detail = "SK-0007"}});
  NodeState& taker = fleet.nodes[0];
  taker.first_goal = 1;
  RoomSeen& room = taker.rooms["partition"];
  room.proved_goal = 1;
  room.report.found["serial"] = "SK-0001";

  const auto ended = end_gift(situation());

  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->event, "disk_not_taken");
  EXPECT_EQ(std::get<End>(ended->entries[0]).state, IntentState::Failed);
}

TEST_F(GoalTest, ADiskThatWasGivenOnAMachineThatIsGoneIsNotAskedOfTheNext) {
  record.apply(Put{{{"node/sw1/agent_key", "k"}}});
  record.apply(Begin{{.kind = "disk", .node = node(1), .detail = "SK-0007"}});
  record.apply(Put{{{"node/sw1/agent_key", ""}}});

  const auto ended = end_gift(situation());

  ASSERT_TRUE(ended);
  for (const Entry& entry : ended->entries) record.apply(entry);
  EXPECT_FALSE(goal_of(fleet.nodes[0]).disk.given);
}

TEST_F(GoalTest, OfAnotherHistoryThanThePinnedOneItIsSaidWhatAPersonMayDo) {
  record.apply(Put{{{"state_uuid", "p"}}});
  fleet.nodes[1].phase = Phase::Speaking;
  fleet.nodes[1].health = protocol::Health{
      .galera = {
          .answered = true, .state = "Synced", .cluster_status = "Primary", .state_uuid = "u"}};
  EXPECT_THAT(alarm(situation()), testing::HasSubstr("save what is wanted on sw2"));
}

TEST_F(GoalTest, WhoServesWhatThisLedgerNeverSeededIsToldAtOnce) {
  NodeState& server = fleet.nodes[1];
  server.phase = Phase::Speaking;
  server.health = protocol::Health{
      .galera = {
          .answered = true, .state = "Synced", .cluster_status = "Primary", .state_uuid = "u"}};
  EXPECT_THAT(alarm(situation()), testing::HasSubstr("sw2 serves state UUID u, which this ledger"));

  // Its own first seeder is Synced before the ledger knows the UUID.
  record.apply(Begin{{.kind = "seed", .node = node(2), .detail = "epoch 1 empty sw2"}});
  EXPECT_EQ(alarm(situation()), "");
}

TEST_F(GoalTest, TheWordsOfAGateAreNoOtherGoal) {
  const auto spec = goal_of(fleet.nodes[0]);
  auto words = spec;
  words.waits_for = "something else";
  words.galera.highest_seqno = 99;
  auto further = spec;
  further.until = protocol::Stage::Quorate;

  EXPECT_TRUE(same_goal(spec, words));
  EXPECT_FALSE(same_goal(spec, further));
}

TEST_F(GoalTest, OnlyTheSeederOfTheOpenEpochIsToldToSeed) {
  record.apply(Put{{{"epoch", "3"}, {"gate/quorate", "1"}, {"swarm_cluster", "s"}}});
  for (const char* kind : {"swarm-init", "network"}) {
    record.apply(Begin{{.kind = kind, .node = node(1), .detail = "round 1"}});
    record.apply(End{kind, node(1), "round 1", IntentState::Done, "x"});
  }
  record.apply(Begin{{.kind = "seed", .node = node(2), .detail = "epoch 3 empty sw2"}});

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
  record.apply(Put{{{"state_uuid", "u"},
                    {"gate/quorate", "1"},
                    {"gate/seeded", "1"},
                    {"swarm_cluster", "s"},
                    {"node/sw2/join", "1"}}});
  for (const char* kind : {"swarm-init", "network"}) {
    record.apply(Begin{{.kind = kind, .node = node(1), .detail = "round 1"}});
    record.apply(End{kind, node(1), "round 1", IntentState::Done, "x"});
  }

  const auto joiner = goal_of(fleet.nodes[1]);
  const auto other = goal_of(fleet.nodes[2]);

  EXPECT_EQ(joiner.until, protocol::Stage::Serving);
  EXPECT_TRUE(joiner.galera.run);
  EXPECT_EQ(other.until, protocol::Stage::Networked);
  EXPECT_EQ(other.waits_for, "waits for a Synced donor: no member is one now");
}

TEST_F(GoalTest, APrimaryOfAnotherHistoryIsAnAlarmAndAJoinerThatNamesNoneYetIsNot) {
  record.apply(Put{{{"state_uuid", "u"}}});
  fleet.nodes[2].phase = Phase::Speaking;
  fleet.nodes[2].health = protocol::Health{
      .galera = {.answered = true, .state = "Joining", .cluster_status = "Primary"}};
  EXPECT_EQ(alarm(situation()), "");

  fleet.nodes[2].health->galera.state_uuid = "v";
  EXPECT_THAT(alarm(situation()), testing::HasSubstr("sw3 is Primary with state UUID v"));
}

TEST_F(GoalTest, WhoJoinsIsToldOfTheDonorThatServesMeanwhile) {
  record.apply(Put{{{"state_uuid", "u"}}});
  fleet.nodes[0].phase = Phase::Speaking;
  fleet.nodes[0].health = protocol::Health{.galera = {.container_running = true,
                                                      .answered = true,
                                                      .state = "Donor/Desynced",
                                                      .cluster_status = "Primary",
                                                      .state_uuid = "u",
                                                      .ready = true}};
  NodeView joiner{.name = node(2), .stage = protocol::Stage::Networked};

  explain(situation(), fleet.nodes[1], joiner);

  EXPECT_EQ(joiner.why_holds, "no other node may be taken out until it is back: Galera 1 of 3");
}

TEST_F(GoalTest, WhyNamesTheGateAndNotTheRoomBehindIt) {
  fleet.nodes[1].phase = Phase::Speaking;
  fleet.nodes[1].rooms["galera"].report = {.room = RoomName("galera"),
                                           .state = protocol::RoomState::Waiting};
  NodeView held{.name = node(2), .stage = protocol::Stage::Networked};
  held.doing = "its disk is too small";
  held.waits = true;

  explain(situation(), fleet.nodes[1], held);

  EXPECT_EQ(held.why_means, "its disk is too small");
}

TEST_F(GoalTest, NobodyJoinsBesideAJoinerWhileOneMemberHasTheData) {
  record.apply(Put{{{"state_uuid", "u"}, {"node/sw2/join", "1"}}});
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
  record.apply(Put{{{"gate/seeded", "1"}}});
  fleet.nodes[0].health->galera.last_committed = 1;
  EXPECT_THAT(gate_join(situation(), fleet.nodes[2]).words, testing::HasSubstr("to end (sw2)"));
  record.apply(Put{{{"node/sw2/member", "1"}}});
  speaks(1, synced);
  EXPECT_FALSE(outvoted_by_joiners(situation()));
}

TEST_F(GoalTest, AMemberThatTakesACopyIsNoVoiceForAnotherJoiner) {
  record.apply(Put{{{"state_uuid", "u"}, {"node/sw1/member", "1"}, {"node/sw2/member", "1"}}});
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
  record.apply(Put{{{"state_uuid", "u"},
                    {"gate/quorate", "1"},
                    {"gate/seeded", "1"},
                    {"swarm_cluster", "s"},
                    {"node/sw1/member", "1"},
                    {"node/sw2/member", "1"},
                    {"node/sw3/member", "1"}}});
  for (const char* kind : {"swarm-init", "network"}) {
    record.apply(Begin{{.kind = kind, .node = node(1), .detail = "round 1"}});
    record.apply(End{kind, node(1), "round 1", IntentState::Done, "x"});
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
  fleet.nodes[2].rooms["galera"].report.found["stateless"] = "yes";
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
    record.apply(Put{{{"state_uuid", kUuid}}});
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
    room.report.found["needs_permit"] = "yes";
  }
  const std::string kUuid = "6f1d2c3a-7b1e-11f0-9d55-000000000001";
};

TEST_F(PermitTest, GoesToOneNodeAtATime) {
  ask(1);
  ask(2);
  ASSERT_NE(who_gets_permit(situation()), nullptr);
  EXPECT_EQ(who_gets_permit(situation())->name, node(2));

  record.apply(Begin{{.kind = "permit", .node = node(2), .detail = "number 1 engine"}});
  EXPECT_EQ(who_gets_permit(situation()), nullptr);
}

TEST_F(PermitTest, OfAnOldLedgerThatItsHolderKnowsToBeOverIsTakenBack) {
  ask(1);
  record.apply(Put{{{"permit", "27"}}});
  record.apply(Begin{{.kind = "permit", .node = node(2), .detail = "number 27 engine"}});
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
  for (NodeState& node : fleet.nodes) node.health->consul_role = "voter";
  ASSERT_NE(who_gets_permit(situation()), nullptr);
  fleet.nodes[1].health->consul_role = "";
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
                                             .found = {{"needs_permit", "yes"}}};
  EXPECT_EQ(who_gets_permit(situation()), nullptr);
  ask(0);
  EXPECT_NE(who_gets_permit(situation()), nullptr);
}

TEST_F(PermitTest, IsNotGivenToAVoterThatSaysItIsNeeded) {
  ask(0);
  fleet.nodes[0].rooms["consul"].report.found["needed"] = "yes";
  EXPECT_EQ(who_gets_permit(situation()), nullptr);
}

// A third, whom skep.yaml names no more, votes still.
TEST_F(PermitTest, OfTwoVotersWaitsForTheSecondWhereOneSaysItIsNeeded) {
  fleet.nodes.pop_back();
  for (NodeState& one : fleet.nodes) one.health->galera.size = 2;
  ask(0);
  fleet.nodes[0].health->consul_role = "voter";
  EXPECT_NE(who_gets_permit(situation()), nullptr) << "of two none can ever be spared";
  fleet.nodes[0].rooms["consul"].report.found["needed"] = "yes";
  EXPECT_EQ(who_gets_permit(situation()), nullptr);
  fleet.nodes[1].health->consul_role = "voter";
  EXPECT_NE(who_gets_permit(situation()), nullptr);
}

TEST_F(PermitTest, GoesToOneOfTwoManagersWhoseEnginesHang) {
  fleet.nodes[0].health->swarm_role = "manager";
  ask(1);
  protocol::Report& engine = fleet.nodes[1].rooms["engine"].report;
  engine.room = RoomName("engine");
  EXPECT_NE(who_gets_permit(situation()), nullptr);
  engine.found["version"] = "20.10.24";
  EXPECT_EQ(who_gets_permit(situation()), nullptr) << "it answers, and would gain no vote";
}

TEST_F(PermitTest, ThatIsWaitedForDoesNotHideWhatAPersonHasToDo) {
  ask(0);
  RoomSeen& galera = fleet.nodes[0].rooms["galera"];
  galera.report = {.stage = protocol::Stage::Serving,
                   .state = protocol::RoomState::Waiting,
                   .words = "a person: the member refuses the agent"};
  EXPECT_EQ(hindered(fleet.nodes[0]), &galera);
}

TEST_F(PermitTest, IsNumberedAboveWhatAnOldLedgerMayHaveGivenBefore) {
  for (const char* name : {"gate/quorate", "gate/seeded", "epoch"})
    record.apply(Put{{{name, "1"}}});
  for (const char* kind : {"swarm-init", "network"}) {
    record.apply(Begin{{.kind = kind, .node = node(1), .detail = "round 1"}});
    record.apply(End{kind, node(1), "round 1", IntentState::Done, "x"});
  }
  record.apply(Begin{{.kind = "seed", .node = node(1), .detail = "epoch 1 empty sw1"}});
  record.apply(End{"seed", node(1), "epoch 1 empty sw1", IntentState::Done, kUuid});
  record.apply(Put{{{"permit", "3"}, {"goal", "41"}}});
  ask(1);

  const auto planned = plan(situation());

  ASSERT_TRUE(planned);
  EXPECT_EQ(planned->event, "permit_given");
  EXPECT_EQ(std::get<Put>(planned->entries[0]).facts.at("permit"), "42");
}

TEST_F(PermitTest, IsOverInTheLedgerOnlyOnceItsHolderKnows) {
  record.apply(Put{{{"permit", "7"}}});
  record.apply(Begin{{.kind = "permit", .node = node(2), .detail = "number 7 engine"}});
  NodeState& holder = fleet.nodes[1];
  holder.sent = protocol::NodeSpec{};
  holder.assign.permit = permit_for(record, node(2));
  holder.assign.goal = 4;
  holder.heard_goal = 4;
  ASSERT_TRUE(holder.assign.permit);
  EXPECT_FALSE(knows_that_it_is_over(holder));

  record.apply(Put{{{"permit_over", "7"}}});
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
