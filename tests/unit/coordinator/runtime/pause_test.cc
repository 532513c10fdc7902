// Maintenance: nodes that a person works on, with fakes around the core.

#include "coordinator/policy/pause.h"

#include <gmock/gmock.h>

#include <algorithm>

#include "coordinator/cli/render/status.h"
#include "coordinator/cli/render/up_end.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace pause_test {

using protocol::Stage;
using testing::HasSubstr;

class PauseTest : public testing::Test {
 protected:
  PauseTest() { house.up(); }

  View pause(std::vector<NodeId> nodes) {
    return house.run({.aim = Aim::Pause, .pause = std::move(nodes)});
  }
  View resume(std::vector<NodeId> nodes) {
    return house.run({.aim = Aim::Up, .resume = std::move(nodes)});
  }
  static std::string failure(const View& view) {
    if (!view.failed) return "";
    EXPECT_NE(view.failed->reason, Reason::None) << view.failed->message;
    return view.failed->message;
  }
  static Severity severity(const View& view, Reason reason) {
    const auto at = std::ranges::find(view.verdict.remarks, reason, &Remark::reason);
    return at == view.verdict.remarks.end() ? Severity::Ok : at->severity;
  }
  void stop_database(int number) {
    house.agent(number).database.running = house.agent(number).database.primary = false;
  }

  BringUp house;
};

TEST_F(PauseTest, APausedNodeIsNotTouchedUntilItIsResumed) {
  const View paused = pause({node(2)});
  EXPECT_EQ(failure(paused), "");
  EXPECT_EQ(paused.nodes[1].beside, Beside::Paused);
  EXPECT_TRUE(as_wanted(paused));
  EXPECT_EQ(cluster_words(paused), "serves; one node paused");

  stop_database(2);
  const View up = house.up();
  EXPECT_EQ(failure(up), "");
  EXPECT_TRUE(as_asked(up));
  EXPECT_FALSE(house.agent(2).database.running);

  const View resumed = resume({node(2)});
  EXPECT_EQ(failure(resumed), "");
  EXPECT_TRUE(house.agent(2).database.primary);
  EXPECT_EQ(resumed.nodes[1].beside, Beside::None);
}

TEST_F(PauseTest, NobodyStartsAPausedMachineOrInstallsAnythingThere) {
  pause({node(3)});
  house.cut(3);
  house.pass(Duration(20'000));
  EXPECT_EQ(failure(house.up()), "");
  EXPECT_FALSE(house.agent(3).on());
  EXPECT_EQ(failure(resume({node(3)})), "");
  EXPECT_TRUE(house.agent(3).database.primary);
}

TEST_F(PauseTest, APausedNodeThatServesKeepsNoPermitFromTheOthers) {
  house.agent(2).ask_permit("engine");
  house.run({.aim = Aim::Up}, Duration(10'000));
  ASSERT_EQ(house.ledger().intents(IntentKind::Permit).size(), 1U);
  pause({node(2)});

  house.agent(1).ask_permit("engine");
  house.run({.aim = Aim::Up}, Duration(20'000));

  const auto permits = house.ledger().intents(IntentKind::Permit);
  ASSERT_EQ(permits.size(), 2U);
  EXPECT_EQ(permits[0].state, IntentState::Done);
  EXPECT_EQ(permits[1].node, node(1));
}

TEST_F(PauseTest, WhatWouldTouchEveryNodeIsRefusedAndNothingIsChanged) {
  pause({node(1), node(3)});
  const View down = house.down();
  EXPECT_THAT(failure(down), HasSubstr("sw1 sw3 are paused"));
  EXPECT_THAT(failure(down), HasSubstr("skep resume sw1 sw3"));
  EXPECT_TRUE(house.agent(2).database.primary);
  EXPECT_FALSE(house.ledger().has(fact::kDown));

  stop_database(1);
  stop_database(2);
  stop_database(3);
  const View recover = house.run({.aim = Aim::Recover});
  EXPECT_THAT(failure(recover), HasSubstr("are paused"));
  EXPECT_TRUE(house.ledger().intents(IntentKind::Recovery).empty());
}

// It began while skep.yaml did not name the node.
TEST_F(PauseTest, ADownThatWasBrokenOffKeepsNobodyFromBeingResumed) {
  pause({node(3)});
  ASSERT_TRUE(house.ledger().put({{fact::kDown, DownState::InProgress}}));
  house.cut(3);
  const View view = resume({node(3)});
  EXPECT_EQ(failure(view), "");
  EXPECT_EQ(view.nodes[2].beside, Beside::None);
  EXPECT_TRUE(house.agent(3).database.primary);
}

TEST_F(PauseTest, AnOutageThatWaitsForAPausedNodeSaysWhichAndRecoversNothing) {
  pause({node(2)});
  house.cluster.views_kept = false;
  for (const int i : {1, 2, 3}) house.cut(i);
  for (const int i : {1, 2, 3}) house.start(i);
  house.pass(Duration(20'000));
  const View view = house.up();
  EXPECT_THAT(failure(view), HasSubstr("which is paused: `skep resume sw2`"));
  EXPECT_TRUE(house.ledger().intents(IntentKind::Recovery).empty());
  EXPECT_EQ(failure(resume({node(2)})), "");
  EXPECT_TRUE(house.agent(2).database.primary);
}

TEST_F(PauseTest, ItsAlertsAreSilentAndTheMajorityIsGuardedAllTheSame) {
  pause({node(2)});
  stop_database(2);
  house.pass(Duration(20'000));
  const View one = house.run({.aim = Aim::Look, .patience = Duration(150'000), .watch = true},
                             Duration(150'000));
  EXPECT_LT(one.nodes[1].verdict.severity, Severity::Warning) << one.nodes[1].verdict.words;
  EXPECT_THAT(one.nodes[1].verdict.words, HasSubstr("paused since"));
  EXPECT_EQ(severity(one, Reason::MembersMissing), Severity::Ok);

  stop_database(1);
  house.agent(1).fail("galera");
  const View two = house.run({.aim = Aim::Look, .patience = Duration(150'000), .watch = true},
                             Duration(150'000));
  EXPECT_EQ(severity(two, Reason::MembersMissing), Severity::Critical);
}

TEST_F(PauseTest, WhoDoesNotHearOfItIsNamedAndItIsOnRecord) {
  house.cut(2);
  const View view = pause({node(2)});
  EXPECT_THAT(failure(view), HasSubstr("sw2 did not hear of it yet"));
  EXPECT_TRUE(house.ledger().has(fact::kPausedSince.of(NodeId("sw2"))));
}

TEST_F(PauseTest, AllMayBePausedAndThereIsNothingToPauseOnceTheLayersAreOff) {
  EXPECT_EQ(failure(pause({node(1), node(2), node(3)})), "");
  const View up = house.up();
  EXPECT_EQ(failure(up), "");
  EXPECT_THAT(up_end_text(up, Style{}), HasSubstr("every node is paused"));
  EXPECT_EQ(failure(resume({node(1), node(2), node(3)})), "");
  EXPECT_EQ(failure(house.down()), "");
  EXPECT_THAT(failure(pause({node(1)})), HasSubstr("there is nothing to pause"));
}

}  // namespace pause_test
}  // namespace skep::coordinator
