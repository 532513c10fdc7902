#include "coordinator/policy/gate_bootstrap.h"

#include <gmock/gmock.h>

#include <string>
#include <vector>

namespace skep::coordinator {
namespace gate_bootstrap_test {

using testing::HasSubstr;
using testing::Not;

const std::string kUuid = "6f1d2c3a-7b1e-11f0-9d55-000000000001";
const std::string kOther = "99999999-7b1e-11f0-9d55-000000000001";

class GateSeedTest : public testing::Test {
 protected:
  static Census empty(const std::string& name) {
    return {.node = NodeId(name),
            .data = protocol::DataState::Empty,
            .position = {std::string(protocol::kZeroUuid), -1},
            .promised = 4};
  }
  static Census state(const std::string& name, std::int64_t seqno,
                      const std::string& uuid = kUuid) {
    return {.node = NodeId(name),
            .data = protocol::DataState::HasState,
            .position = {uuid, seqno},
            .promised = 4};
  }
  static Census runs(const std::string& name, const std::string& uuid = kUuid) {
    Census census = state(name, -1);
    census.running = census.primary = true;
    census.uuid = uuid;
    return census;
  }
  SeedChoice choose(std::vector<Census> nodes) { return choose_seed(history, nodes); }

  History history{.epoch = 4};
};

TEST_F(GateSeedTest, SeedsTheFirstOfEmptyNodes) {
  const SeedChoice choice = choose({empty("sw1"), empty("sw2"), empty("sw3")});

  ASSERT_TRUE(choice.seed);
  EXPECT_EQ(choice.seed->node.value, "sw1");
  EXPECT_FALSE(choice.seed->from);
}

TEST_F(GateSeedTest, AnUnreachableNodeHoldsTheSeedBack) {
  Census silent = empty("sw3");
  silent.absent = "sw3 is lost";

  const SeedChoice choice = choose({empty("sw1"), empty("sw2"), silent});

  EXPECT_FALSE(choice.gate.open);
  EXPECT_FALSE(choice.gate.refused);
  EXPECT_THAT(choice.gate.words, HasSubstr("sw3 is lost"));
  EXPECT_EQ(choice.gate.reason, Reason::AwaitingPositions);
}

// A late report of the look before it (simulation, 730282).
TEST_F(GateSeedTest, APositionThatIsNotFoundYetHoldsTheSeedBack) {
  history.state_uuid = kUuid;
  const SeedChoice choice = choose(
      {state("sw1", 7), state("sw2", 8), state("sw3", -1, std::string(protocol::kZeroUuid))});
  EXPECT_FALSE(choice.gate.open);
  EXPECT_THAT(choice.gate.words, HasSubstr("the position on sw3 is not found yet"));
}

TEST_F(GateSeedTest, APromiseOfAnEarlierEpochDoesNotCount) {
  Census late = empty("sw2");
  late.promised = 3;

  EXPECT_THAT(choose({empty("sw1"), late}).gate.words, HasSubstr("sw2 has yet to promise epoch 4"));
}

/// sw2 and sw3 had gone on without sw1, and Galera went back to where that one stood.
TEST_F(GateSeedTest, WhoWasAheadOfItsGroupSeedsAndWhoFollowedItJoinsAnew) {
  history = {.epoch = 4, .state_uuid = kUuid, .highest_seqno = 25};
  Census ahead = state("sw2", 86);
  ahead.ahead_of = 25;
  Census also = state("sw3", 84);
  also.ahead_of = 25;

  const SeedChoice choice = choose({state("sw1", 26), ahead, also});

  ASSERT_TRUE(choice.seed);
  EXPECT_EQ(choice.seed->node.value, "sw2");
  EXPECT_EQ(choice.parting.last_common, 25);
  EXPECT_EQ(choice.parting.anew, (std::vector{NodeId("sw1"), NodeId("sw3")}));
}

// The seed above was cut, and its node does not remember that it was ahead: 26 is a row there, and
// a view on sw1.
TEST_F(GateSeedTest, WhoIsToJoinAnewSeedsForNobodyWhoStandsAsHigh) {
  history = {.epoch = 4, .state_uuid = kUuid, .highest_seqno = 25, .last_stopped = NodeId("sw1")};
  Census other = state("sw1", 26);
  other.anew = true;

  EXPECT_EQ(choose({other, state("sw2", 26)}).seed->node.value, "sw2");
  EXPECT_EQ(choose({state("sw2", 26), other}).seed->node.value, "sw2");
}

TEST_F(GateSeedTest, WhoEndedInASchemaChangeSeedsForALaggardAndAllOthersJoinAnew) {
  history = {.epoch = 4, .state_uuid = kUuid, .highest_seqno = 25};
  std::vector<Census> nodes{state("sw1", 25), state("sw2", 30), state("sw3", 30)};
  nodes[1].unsure = nodes[2].unsure = true;

  const SeedChoice choice = choose(nodes);

  ASSERT_TRUE(choice.seed);
  EXPECT_EQ(choice.seed->node.value, "sw2");
  EXPECT_EQ(choice.parting.anew, (std::vector{NodeId("sw1"), NodeId("sw3")}));
  EXPECT_TRUE(choice.parting.missing_anew);
}

TEST_F(GateSeedTest, WhoStandsAsHighAndHadBegunNoSchemaChangeSeedsInstead) {
  history = {.epoch = 4, .state_uuid = kUuid, .highest_seqno = 25, .last_stopped = NodeId("sw3")};
  std::vector<Census> nodes{state("sw1", 30), state("sw2", 30), state("sw3", 30), state("sw4", 29)};
  nodes[0].unsure = nodes[2].unsure = true;

  const SeedChoice choice = choose(nodes);

  ASSERT_TRUE(choice.seed);
  EXPECT_EQ(choice.seed->node.value, "sw2");
  EXPECT_EQ(choice.parting.anew, (std::vector{NodeId("sw1"), NodeId("sw3")}));
  EXPECT_FALSE(choice.parting.missing_anew);
}

TEST_F(GateSeedTest, WhereBothBranchesHaveRowsAPersonDecides) {
  history = {.epoch = 4, .state_uuid = kUuid, .highest_seqno = 25};
  Census ahead = state("sw2", 86);
  ahead.ahead_of = 25;

  const SeedChoice choice = choose({state("sw1", 40), ahead});

  EXPECT_TRUE(choice.gate.refused);
  EXPECT_THAT(choice.gate.words, HasSubstr("only up to 25 do they hold the same"));
  EXPECT_EQ(choice.gate.reason, Reason::HistoriesDiverged);
}

TEST_F(GateSeedTest, AnEmptyNodeNeverSeedsBesideUnknownData) {
  const SeedChoice choice = choose({empty("sw1"), empty("sw2"), state("sw3", 7)});

  EXPECT_TRUE(choice.gate.refused);
  EXPECT_THAT(choice.gate.words, HasSubstr("sw3 holds a database"));
  EXPECT_EQ(choice.gate.reason, Reason::UnknownData);
  // `adopt` refuses beside a ledger.
  EXPECT_THAT(choice.gate.words, HasSubstr("move .skep/ledger.db* elsewhere, then `skep adopt`"));
}

TEST_F(GateSeedTest, ALedgerFromBeforeTheFirstSeedEndedIsToldThoughAMemberLooksForItsPeers) {
  history.last_seeder = NodeId("sw1");
  Census runs_alone = runs("sw1");
  runs_alone.primary = false;
  std::vector<Census> nodes{runs_alone, state("sw2", 178), state("sw3", 178)};

  EXPECT_THAT(choose(nodes).gate.words, HasSubstr("sw2 holds a database"));
  ASSERT_TRUE(unknown_data(history, nodes));
  EXPECT_TRUE(unknown_data(history, nodes)->refused);
  // What nobody has looked at yet says nothing.
  nodes[1].absent = nodes[2].absent = "it has yet to look at its data";
  EXPECT_FALSE(unknown_data(history, nodes));
  history.state_uuid = kUuid;
  nodes[1].absent = "";
  EXPECT_FALSE(unknown_data(history, nodes));
}

TEST_F(GateSeedTest, TheSeederOfTheLastEpochGetsTheNextOneByItself) {
  history.last_seeder = NodeId("sw2");
  Census partial = empty("sw2");
  partial.data = protocol::DataState::Partial;

  const SeedChoice choice = choose({empty("sw1"), partial, empty("sw3")});

  ASSERT_TRUE(choice.seed);
  EXPECT_EQ(choice.seed->node.value, "sw2");
  EXPECT_FALSE(choice.seed->from);
}

TEST_F(GateSeedTest, WhatTheLastSeederCommittedIsKept) {
  history.last_seeder = NodeId("sw2");

  const SeedChoice choice = choose({empty("sw1"), state("sw2", 3), empty("sw3")});

  ASSERT_TRUE(choice.seed && choice.seed->from);
  EXPECT_EQ(choice.seed->node.value, "sw2");
  EXPECT_EQ(choice.seed->from->seqno, 3);
}

// It was killed before it had looked whether its folder was empty (simulation, 342).
TEST_F(GateSeedTest, WhatSomebodyPutWhereTheLastSeedWasToBeIsNotTakenForItsOwn) {
  history.last_seeder = NodeId("sw2");
  Census foreign = state("sw2", 4711);
  foreign.foreign = true;

  const SeedChoice choice = choose({empty("sw1"), foreign, empty("sw3")});

  EXPECT_FALSE(choice.seed);
  EXPECT_TRUE(choice.gate.refused);
  EXPECT_THAT(choice.gate.words, HasSubstr("sw2 holds a database"));
}

TEST_F(GateSeedTest, TheHighestPositionOfThePinnedHistorySeeds) {
  history.state_uuid = kUuid;
  history.highest_seqno = 40;

  const SeedChoice choice = choose({state("sw1", 40), state("sw2", 42), empty("sw3")});

  ASSERT_TRUE(choice.seed && choice.seed->from);
  EXPECT_EQ(choice.seed->node.value, "sw2");
  EXPECT_EQ(to_string(*choice.seed->from), kUuid + ":42");
}

TEST_F(GateSeedTest, ATieGoesToTheMemberThatWasStoppedLast) {
  history.state_uuid = kUuid;
  history.last_stopped = NodeId("sw3");

  const SeedChoice choice = choose({state("sw1", 42), state("sw2", 42), state("sw3", 42)});

  EXPECT_EQ(choice.seed->node.value, "sw3");
}

TEST_F(GateSeedTest, AForeignHistoryIsRefusedHoweverFarItIs) {
  history.state_uuid = kUuid;

  const SeedChoice choice = choose({state("sw1", 42), state("sw2", 9'000, kOther)});

  EXPECT_TRUE(choice.gate.refused);
  EXPECT_THAT(choice.gate.words, HasSubstr("sw2 holds " + kOther));
  EXPECT_EQ(choice.gate.reason, Reason::DataUuidMismatch);
}

TEST_F(GateSeedTest, APositionBelowTheHighestOnRecordIsRefused) {
  history.state_uuid = kUuid;
  history.highest_seqno = 50;

  const SeedChoice choice = choose({state("sw1", 42), state("sw2", 41)});

  EXPECT_TRUE(choice.gate.refused);
  EXPECT_THAT(choice.gate.words, HasSubstr("would lose up to 8 transactions"));
  EXPECT_EQ(choice.gate.reason, Reason::BelowHighWaterMark);
  EXPECT_THAT(choice.gate.words, HasSubstr("`skep up --lose-after 42`"));
  EXPECT_EQ(choice.gate.lose_after, 42);
}

TEST_F(GateSeedTest, WhatIsLostForGoodIsGivenUpByItsNumberOnly) {
  history.state_uuid = kUuid;
  history.highest_seqno = 50;
  for (const std::int64_t other : {0, 41, 43, 50}) {
    history.lose_after = other;
    EXPECT_TRUE(choose({state("sw1", 42), state("sw2", 41)}).gate.refused) << other;
  }
  history.lose_after = 42;
  const SeedChoice choice = choose({state("sw1", 42), state("sw2", 41)});
  ASSERT_TRUE(choice.seed);
  EXPECT_EQ(choice.seed->node.value, "sw1");
  EXPECT_THAT(choice.because, HasSubstr("given up"));
  // Unless it may lie on a node that is only misspelled.
  history.unnamed = "sw3";
  EXPECT_THAT(choose({state("sw1", 42), state("sw2", 41)}).gate.words,
              HasSubstr("sw3 may hold the rest"));
}

TEST_F(GateSeedTest, AnUnfinishedTransferAndAnUnknownPositionAreNoCandidates) {
  history.state_uuid = kUuid;
  Census transfer = state("sw1", 99);
  transfer.data = protocol::DataState::InterruptedSst;

  EXPECT_TRUE(choose({transfer, state("sw2", -1)}).gate.refused);
}

// Whose words said that every directory is empty, and how to begin anew.
TEST_F(GateSeedTest, WhatOnlyWhoWasLeftOutHoldsIsNotCalledNothing) {
  history.state_uuid = kUuid;
  Census left = state("sw3", 120);
  left.left_out = true;

  const SeedChoice choice = choose({empty("sw1"), left});

  EXPECT_TRUE(choice.gate.refused);
  EXPECT_THAT(choice.gate.words, HasSubstr("only sw3 holds data"));
  EXPECT_EQ(choice.gate.reason, Reason::OnlyExcludedNodeHasData);
  EXPECT_THAT(choice.gate.words, HasSubstr("load the dump into a new cluster"));
  EXPECT_THAT(choice.gate.words, Not(HasSubstr("wipe")));
}

TEST_F(GateSeedTest, WhereAPrimaryRunsNobodySeeds) {
  history.state_uuid = kUuid;

  const SeedChoice choice = choose({runs("sw1"), state("sw2", 42)});

  EXPECT_TRUE(choice.gate.open);
  EXPECT_FALSE(choice.seed);
  EXPECT_EQ(choice.primary, NodeId("sw1"));
}

TEST_F(GateSeedTest, APrimaryOfAnotherHistoryNeedsAPerson) {
  history.state_uuid = kUuid;
  const Gate split = choose({runs("sw1", kOther), empty("sw2")}).gate;
  EXPECT_TRUE(split.refused);
  EXPECT_EQ(split.reason, Reason::MemberUuidMismatch);
  EXPECT_THAT(split.words, HasSubstr("save what is wanted on sw1"));
  EXPECT_THAT(split.words, HasSubstr("first so on every node of that history"));

  history.state_uuid.clear();
  const Gate unknown = choose({runs("sw1", kOther), empty("sw2")}).gate;
  EXPECT_TRUE(unknown.refused);
  EXPECT_EQ(unknown.reason, Reason::UnknownPrimary);
  // With the ledger in its place it finds nothing to adopt.
  EXPECT_THAT(unknown.words, HasSubstr("move .skep/ledger.db* elsewhere, then `skep adopt`"));
}

TEST_F(GateSeedTest, AMemberThatRunsWithoutAPrimaryIsWaitedFor) {
  history.state_uuid = kUuid;
  Census alone = state("sw1", 42);
  alone.running = true;

  const SeedChoice choice = choose({alone, state("sw2", 43)});

  EXPECT_FALSE(choice.gate.open);
  EXPECT_FALSE(choice.gate.refused);
}

TEST(PositionTest, TakesNothingThatIsNotExactlyOne) {
  EXPECT_TRUE(parse_position(kUuid + ":42"));
  EXPECT_TRUE(parse_position(kUuid + ":-1"));
  for (const std::string& text :
       {std::string(), kUuid, kUuid + ":", kUuid + ":4x", "x" + kUuid.substr(1) + ":1",
        kUuid + ":99999999999999999999", " " + kUuid + ":1"}) {
    EXPECT_FALSE(parse_position(text)) << text;
  }
}

}  // namespace gate_bootstrap_test
}  // namespace skep::coordinator
