#include "coordinator/runtime/state/inherit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base64.h"
#include "common/random.h"
#include "common/reason.h"
#include "coordinator/cli/render/adopt.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/policy/gate_bootstrap.h"
#include "coordinator/policy/plan_quorum_recovery.h"
#include "coordinator/policy/stop_order.h"
#include "protocol/codec.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace inherit_test {

using protocol::Stage;
using testing::HasSubstr;

constexpr const char* kUuid = "6f1d2c3a-7b1e-11f0-9d55-000000000001";

Config vega_of(int nodes) {
  Config config;
  config.path = "vega.yaml";
  config.cluster = "vega";
  for (int i = 1; i <= nodes; ++i) config.nodes.push_back({.name = node(i)});
  return config;
}

/// As an agent of a cluster that serves.
Bequest member(int number, GoalNumber goal = 17) {
  protocol::NodeSpec spec{.cluster = ClusterId("c1"), .cluster_name = "vega", .node = node(number)};
  spec.until = Stage::Serving;
  for (int i = 1; i <= 3; ++i) {
    spec.peers.push_back({.node = node(i), .private_address = "10.77.0.1" + std::to_string(i)});
  }
  spec.consul.gossip_key = Secret("gossip");
  spec.swarm.act = protocol::SwarmAct::Join;
  spec.swarm.cluster = "swarm1";
  spec.galera.cluster_name = "vega";
  spec.galera.run = true;
  spec.galera.state_uuid = kUuid;
  return {.node = node(number),
          .kept = {.cluster = ClusterId("c1"),
                   .term = 3,
                   .instance = InstanceId("i1"),
                   .goal = goal,
                   .epoch = 2,
                   .begun = number == 2 ? Epoch{2} : Epoch{1},
                   .state_uuid = kUuid,
                   .highest_seqno = 100 + number},
          .goal = spec};
}

class InheritTest : public testing::Test {
 protected:
  static Record record(const StateFile& state) {
    return {.facts = state.facts, .intents = state.intents};
  }
  Result<StateFile> take() const { return inherit(config, nodes, Utc(Duration(5))); }

  Config config = vega_of(3);
  std::vector<Bequest> nodes{member(1), member(2), member(3, 19)};
};

// From where the others went on without it, only the lost ledger knew.
TEST_F(InheritTest, WhoWasLeftOutIsSoStillWhateverItHolds) {
  for (Bequest& one : nodes) one.goal->peers[2].left_out = true;
  const auto state = take();
  ASSERT_TRUE(state);
  EXPECT_EQ(record(*state).get(fact::kExcluded.of(NodeId("sw3"))), (Exclusion{Position{kUuid, 0}}));
  EXPECT_FALSE(record(*state).has(fact::kExcluded.of(NodeId("sw1"))));
}

// A member it would be stopped for what it may hold, and never asked to join.
TEST_F(InheritTest, WhoWasLeftOutIsNoMemberBeforeItHasJoined) {
  nodes[2] = member(3, 16);
  for (const std::size_t i : {0U, 1U}) nodes[i].goal->peers[2].left_out = true;
  Record known = record(*take());
  EXPECT_FALSE(known.has(fact::kMember.of(node(3))));
  EXPECT_FALSE(known.has(fact::kJoinAllowed.of(node(3))));
  EXPECT_EQ(known.get(fact::kMember.of(NodeId("sw1"))), 1U);
  // It was let in since.
  nodes[2].goal->peers[2].left_out = true;
  known = record(*take());
  EXPECT_FALSE(known.has(fact::kMember.of(NodeId("sw3"))));
  EXPECT_EQ(known.get(fact::kJoinAllowed.of(NodeId("sw3"))), 1U);
}

TEST_F(InheritTest, WhoIsToJoinByAWholeCopyIsSoStill) {
  nodes[2].goal->galera.epoch = 2;
  nodes[2].goal->galera.anew = true;
  const Record known = record(*take());
  EXPECT_TRUE(joins_anew(known, node(3)));
  EXPECT_EQ(known.get(fact::kJoinAllowed.of(NodeId("sw3"))), 1U);
  EXPECT_FALSE(joins_anew(known, node(1)));
}

// Left out with the majority, it would go on in the old swarm beside the one that was forced.
TEST_F(InheritTest, WhoComesBackToASwarmThatWasForcedEntersItAnewStill) {
  nodes[0].goal->swarm.regain = {.number = 2};
  Record known = record(*take());
  EXPECT_EQ(regain_goal(known, node(1), protocol::RaftGroup::Swarm),
            (protocol::RegainSpec{.number = 2}));
  nodes[1].goal->swarm.regain = {.number = 2, .anew = true};
  known = record(*take());
  EXPECT_EQ(regain_goal(known, node(1), protocol::RaftGroup::Swarm),
            (protocol::RegainSpec{.number = 2}));
  EXPECT_EQ(regain_goal(known, node(3), protocol::RaftGroup::Swarm),
            (protocol::RegainSpec{.number = 2, .anew = true}));
}

TEST_F(InheritTest, WhatStandsIsOnRecordAgain) {
  const auto state = take();
  ASSERT_TRUE(state) << state.error().message;
  const Record known = record(*state);
  EXPECT_EQ(known.get(fact::kClusterId), ClusterId("c1"));
  EXPECT_EQ(known.get(fact::kTerm), 3U);
  EXPECT_EQ(known.get(fact::kGeneration), 19U);
  EXPECT_EQ(known.get(fact::kEpoch), 2U);
  EXPECT_EQ(known.get(fact::kStateUuid), kUuid);
  EXPECT_EQ(known.get(fact::kHighestSeqno), 103);
  EXPECT_EQ(known.get(fact::kPrivateAddress.of(node(2))), "10.77.0.12");
  EXPECT_TRUE(opened(known, fact::kQuorateGate));
  EXPECT_TRUE(opened(known, fact::kBootstrapGate));
  EXPECT_EQ(known.get(fact::kSwarmId), "swarm1");
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    const Intent* intent = known.intent(params);
    ASSERT_NE(intent, nullptr);
    EXPECT_EQ(intent->state, IntentState::Done);
  }
  const Intent* seed = seed_intent(known, 2);
  ASSERT_NE(seed, nullptr);
  EXPECT_EQ(seed->node, node(2));
  EXPECT_EQ(seed->state, IntentState::Done);
  EXPECT_TRUE(seed->as<BootstrapIntent>().from);
  EXPECT_EQ(state->files.at("secrets/gossip_key"), "gossip\n");
}

TEST_F(InheritTest, WhoHeardThatThePositionWasLoweredKnowsBetter) {
  for (const std::size_t i : {0U, 1U}) nodes[i].kept.lowered_in = 2;
  const Record known = record(*take());
  EXPECT_EQ(known.get(fact::kHighestSeqno), 102);
  EXPECT_EQ(known.get(fact::kSeqnoLoweredEpoch), 2U);
}

TEST_F(InheritTest, ItIsAStateLikeAnyOther) {
  const auto state = take();
  ASSERT_TRUE(state);
  const auto again = decode_state(encode(*state));
  ASSERT_TRUE(again) << again.error().message;
  EXPECT_EQ(*again, *state);
}

TEST_F(InheritTest, ContradictionsAreForAPerson) {
  nodes[1].kept.cluster = ClusterId("c2");
  EXPECT_THAT(take().error().message, HasSubstr("different clusters"));
  EXPECT_THAT(take().error().message, HasSubstr("sw2 c2"));
  EXPECT_THAT(take().error().message, HasSubstr("then `skep adopt`"));
  nodes[1] = member(2);
  nodes[1].kept.state_uuid = "6f1d2c3a-7b1e-11f0-9d55-000000000002";
  EXPECT_THAT(take().error().message, HasSubstr("two histories"));
  nodes[1] = member(2);
  config.cluster = "lyra";
  EXPECT_THAT(take().error().message, HasSubstr("of cluster vega"));
}

TEST_F(InheritTest, NodesOfNoClusterAreNothingToAdopt) {
  nodes = {{.node = node(1)}, {.node = node(2)}, {.node = node(3)}};
  EXPECT_EQ(take().error().code, Code::NotFound);
}

TEST_F(InheritTest, ANodeThatIsNewChangesNothing) {
  nodes[2] = {.node = node(3)};
  const auto state = take();
  ASSERT_TRUE(state);
  EXPECT_FALSE(state->facts.has(fact::kMember.of(node(3))));
  EXPECT_TRUE(state->facts.has(fact::kMember.of(node(1))));
}

TEST_F(InheritTest, WhatTheYamlDoesNotNameIsTold) {
  config = vega_of(2);
  nodes.pop_back();
  EXPECT_EQ(left_behind(config, nodes), std::vector{node(3)});
  EXPECT_THAT(adopt_text("vega", nodes, left_behind(config, nodes), {}),
              HasSubstr("sw3 belongs to it"));
}

// It may serve on alone after a `down` of the others, or hold the newest rows.
TEST_F(InheritTest, BesideWhomTheYamlDoesNotNameNobodyIsTakenDownOrRecovered) {
  config = vega_of(2);
  nodes.pop_back();
  const Record known = record(*take());
  const Request request{.aim = Aim::Up};
  const Fleet two = make_fleet(config, Tick{});
  EXPECT_EQ(not_in_the_yaml({config, request, known, two, Now{}}), "sw3");
  const Fleet three = make_fleet(vega_of(3), Tick{});
  EXPECT_EQ(not_in_the_yaml({config, request, known, three, Now{}}), "");
}

TEST_F(InheritTest, AGoalThatCannotBeReadIsRefused) {
  for (Bequest& one : nodes) one.goal.reset();
  EXPECT_EQ(take().error().code, Code::Refused);
}

TEST_F(InheritTest, ADownThatWasBegunIsToBeEnded) {
  for (Bequest& one : nodes) one.goal->down = true;
  const auto state = take();
  ASSERT_TRUE(state);
  EXPECT_TRUE(down_begun(record(*state)));
}

TEST_F(InheritTest, TheNameOfAGroupThatWasRecoveredIsKept) {
  for (Bequest& one : nodes) one.goal->galera.cluster_name = "vega.2";
  EXPECT_EQ(take()->facts.get(fact::kGroupEpoch), 2U);
}

TEST_F(InheritTest, ASeedWithoutAHistoryYetGoesOn) {
  for (Bequest& one : nodes) one.kept.state_uuid.clear();
  const auto state = take();
  ASSERT_TRUE(state);
  const Record known = record(*state);
  EXPECT_FALSE(opened(known, fact::kBootstrapGate));
  ASSERT_NE(seed_intent(known, 2), nullptr);
  EXPECT_EQ(seed_intent(known, 2)->state, IntentState::Open);
}

const char* const kKept =
    R"({"format": 2, "cluster": "c1", "term": 3, "epoch": 2, "state_uuid": "u", "highest_seqno": 7})";

TEST(BequestTest, ReadsWhatAnAgentKeeps) {
  const std::string printed =
      std::string(kKept) + "\n--skep--\n" + encode_base64(protocol::encode(*member(1).goal)) + "\n";
  const auto read = read_bequest(node(1), printed);
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(read->kept.cluster.value, "c1");
  EXPECT_EQ(read->kept.highest_seqno, 7);
  EXPECT_EQ(read->goal, member(1).goal);
  EXPECT_FALSE(read_bequest(node(2), printed)) << "the goal of another";
}

TEST(BequestTest, AHostOfNobodyKeepsNothing) {
  const auto read = read_bequest(node(1), "\n--skep--\n");
  ASSERT_TRUE(read);
  EXPECT_TRUE(read->kept.cluster.empty());
  EXPECT_FALSE(read->goal);
}

TEST(BequestTest, RefusesStateOfVersion01) {
  const auto read = read_bequest(node(1), "{\"format\": 1}\n--skep--\n");
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().reason, Reason::NodeStateUnsupported);
}

TEST(BequestTest, SurvivesAnyAnswer) {
  constexpr std::uint64_t kSeed = 11;
  SCOPED_TRACE("seed " + std::to_string(kSeed));
  SeededRandom random(kSeed);
  const std::string good =
      std::string(kKept) + "\n--skep--\n" + encode_base64(protocol::encode(*member(1).goal)) + "\n";
  for (int i = 0; i < 2'000; ++i) {
    std::string bad = good;
    for (int n = 0; n < 3; ++n)
      bad[random.below(bad.size())] = static_cast<char>(random.below(256));
    if (random.below(4) == 0) bad.resize(random.below(bad.size()));
    const auto read = read_bequest(node(1), bad);
    if (!read) {
      EXPECT_FALSE(read.error().message.empty());
    }
  }
}

}  // namespace inherit_test
}  // namespace skep::coordinator
