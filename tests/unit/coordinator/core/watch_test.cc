// Aim::Watch: what stands is kept, for good; nothing is ordered, installed or seeded.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace watch_test {

using protocol::Stage;

constexpr Duration kMinute{60'000};

/// The alarm that says what a person has to do; empty: there is none.
std::string why_it_is_out(const View& view) {
  const auto& remarks = view.verdict.remarks;
  const auto found = std::ranges::find_if(remarks, [](const Remark& remark) {
    return remark.reason == Reason::RecoveryRequired || remark.reason == Reason::OutageNodePaused ||
           remark.reason == Reason::OutageNodeNotInConfig ||
           remark.reason == Reason::OutageNodeUnreachable;
  });
  return found != remarks.end() && found->severity == Severity::Critical ? found->words : "";
}

class ServiceWatchTest : public testing::Test {
 protected:
  View watch(Duration time = kMinute) { return house.run({.aim = Aim::Watch}, time); }

  std::size_t intents(std::optional<IntentKind> kind = {}) {
    return house.ledger().intents(kind).size();
  }

  BringUp house;
};

TEST_F(ServiceWatchTest, GoesOnWhateverIsThere) {
  house.up();
  const View view = watch();
  EXPECT_FALSE(view.failed);
  EXPECT_EQ(view.running, kMinute);
  for (const NodeView& one : view.nodes) EXPECT_EQ(one.stage, Stage::Serving) << one.name.value;
}

TEST_F(ServiceWatchTest, BeforeAnyUpItMakesNothing) {
  watch();
  EXPECT_EQ(house.provider.made(), 0);
  EXPECT_EQ(intents(), 0U);
}

TEST_F(ServiceWatchTest, AClimbThatWasBrokenOffIsNotItsToGoOnWith) {
  house.run({.aim = Aim::Up, .until = Stage::Prepared});
  const std::size_t begun = intents();
  watch();
  EXPECT_EQ(intents(), begun);
  EXPECT_TRUE(house.cluster.seeds.empty());
}

TEST_F(ServiceWatchTest, AMachineThatIsOffIsNotStartedAndIsToldAsLost) {
  house.up();
  house.cut(2);
  const View view = watch();
  EXPECT_FALSE(house.provider.runs(node(2)));
  EXPECT_EQ(view.nodes[1].beside, Beside::Lost);
  EXPECT_EQ(view.nodes[0].stage, Stage::Serving);
}

TEST_F(ServiceWatchTest, AMemberThatComesBackIsToldItsGoalAndServesAgain) {
  house.up();
  house.cut(2);
  house.meanwhile = [this](Duration at) {
    if (at == Duration(20'000)) house.start(2);
  };
  const View view = watch(2 * kMinute);
  EXPECT_EQ(view.nodes[1].stage, Stage::Serving);
  EXPECT_EQ(house.cluster.seeds.size(), 1U);
}

TEST_F(ServiceWatchTest, AnAgentThatRefusedItsGoalForAMinuteIsNotGivenUp) {
  house.up();
  house.agent(2).disk_is_full = true;
  std::string beside;
  house.meanwhile = [&](Duration at) {
    if (at == Duration(30'000)) beside = house.look_now().nodes[1].beside_words;
    if (at == kMinute) house.agent(2).disk_is_full = false;
  };
  const View view = watch(2 * kMinute);
  EXPECT_EQ(beside, "its agent refuses: the goal could not be stored");
  EXPECT_EQ(view.nodes[1].beside_words, "");
  EXPECT_EQ(view.nodes[1].stage, Stage::Serving);
}

TEST_F(ServiceWatchTest, WhatIsDownStaysDown) {
  house.up();
  house.down();
  const View view = watch();
  EXPECT_TRUE(view.down);
  EXPECT_FALSE(house.agent(1).database.running);
  EXPECT_EQ(house.cluster.seeds.size(), 1U);
}

TEST_F(ServiceWatchTest, ADownThatWasBrokenOffIsNotItsToGoOnWith) {
  house.up();
  house.run({.aim = Aim::Down}, Duration(4'000));
  const auto before = house.ledger().facts();
  watch();
  EXPECT_EQ(house.ledger().get(fact::kDown), before.find(fact::kDown));
}

TEST_F(ServiceWatchTest, AnOutageOfAllIsMendedByItselfWhereTheYamlAllowsIt) {
  house.up();
  house.cluster.uuid = house.agent(1).database.uuid;
  house.cluster.views_kept = false;
  for (const int i : {1, 2, 3}) house.cut(i);
  for (const int i : {1, 2, 3}) house.start(i);
  const View view = watch(10 * kMinute);
  EXPECT_TRUE(view.serves);
  for (const NodeView& one : view.nodes) EXPECT_EQ(one.stage, Stage::Serving) << one.name.value;
  EXPECT_EQ(intents(IntentKind::Recovery), 1U);
  EXPECT_EQ(house.cluster.histories, 1);
}

TEST_F(ServiceWatchTest, ThatRowsAreLostIsOnRecordBeforeItIsToldAndUntilAPersonHasActed) {
  const auto on_record = [&] {
    return house.ledger().get(fact::kLatchedCondition.of("CommittedRowsLost"));
  };
  const auto told = [](const View& view) {
    return std::ranges::any_of(view.verdict.remarks, [](const Remark& one) {
      return one.reason == Reason::CommittedRowsLost && one.severity == Severity::Critical;
    });
  };
  house.up();
  const auto highest = house.ledger().facts().find(fact::kHighestSeqno);
  house.meanwhile = [&](Duration) { EXPECT_TRUE(!told(house.look_now()) || !on_record().empty()); };
  ASSERT_TRUE(house.ledger().put({{fact::kHighestSeqno, 900}}));
  EXPECT_TRUE(told(watch()));
  EXPECT_THAT(on_record(), testing::HasSubstr("rows are lost"));

  // What was written since hides it from the next service.
  ASSERT_TRUE(house.ledger().put({{fact::kHighestSeqno, highest}}));
  EXPECT_TRUE(told(watch()));

  house.up();
  EXPECT_EQ(on_record(), "");
  EXPECT_FALSE(told(watch()));
}

TEST_F(ServiceWatchTest, OneThatIsAskedForWaitsForThePerson) {
  Config config = three_nodes();
  config.recover = RecoverBy::Asking;
  BringUp asked(config);
  asked.up();
  asked.cluster.uuid = asked.agent(1).database.uuid;
  asked.cluster.views_kept = false;
  for (const int i : {1, 2, 3}) asked.cut(i);
  for (const int i : {1, 2, 3}) asked.start(i);
  const View view = asked.run({.aim = Aim::Watch}, 10 * kMinute);
  EXPECT_FALSE(view.serves);
  EXPECT_TRUE(asked.ledger().intents(IntentKind::Recovery).empty());
  EXPECT_THAT(why_it_is_out(view), testing::HasSubstr("`skep recover` shows where each stands"));
}

TEST_F(ServiceWatchTest, SaysWhyItRecoversNothingWithoutANodeThatTheYamlLacks) {
  house.up();
  ASSERT_TRUE(house.ledger().put({{fact::kAgentKey.of(NodeId("sw9")), "key"},
                                  {fact::kPrivateAddress.of(NodeId("sw9")), "10.77.0.19"}}));
  EXPECT_EQ(why_it_is_out(watch(10 * kMinute)), "");
  house.cluster.uuid = house.agent(1).database.uuid;
  house.cluster.views_kept = false;
  for (const int i : {1, 2, 3}) house.cut(i);
  for (const int i : {1, 2, 3}) house.start(i);
  EXPECT_THAT(why_it_is_out(watch(10 * kMinute)), testing::HasSubstr("may be on sw9"));
  EXPECT_EQ(intents(IntentKind::Recovery), 0U);
}

}  // namespace watch_test
}  // namespace skep::coordinator
