#include "agent/backup/schedule/election.h"

#include <gtest/gtest.h>

#include <map>

namespace skep::backup {
namespace election_test {

using namespace std::chrono_literals;

class ElectionTest : public testing::Test {
 protected:
  ElectionTest() {
    for (const char* name : {"sw1", "sw2", "sw3"}) services[name].self.node = NodeId(name);
  }

  /// Lets each service act once a second. Returns the holder.
  std::string run(Duration time) {
    for (const Tick end = now + time; now < end; now += 1s) {
      const MemberView seen = view;
      for (auto& [name, service] : services) {
        if (const auto change = service.election.next(seen, service.self, busy, now))
          apply(*change, seen, service.self);
      }
    }
    return view.holder.value;
  }

  void apply(RoleChange change, const MemberView& seen, const Candidate& self) {
    ++writes;
    if (change == RoleChange::Register) {
      remove_candidate(self.node);
      view.candidates.push_back(self);
    }
    if (change == RoleChange::Take && view.holder == seen.holder) view.holder = self.node;
    if (change == RoleChange::Resign) view.holder = {};
    if (change == RoleChange::RemoveHolder) remove_candidate(seen.holder);
    if (change == RoleChange::RemoveAbsent) view.absent.clear();
  }

  void remove_candidate(const NodeId& node) {
    std::erase_if(view.candidates, [&](const Candidate& each) { return each.node == node; });
  }

  struct Service {
    Candidate self;
    Election election;
  };
  std::map<std::string, Service> services;
  MemberView view{.writer = NodeId("sw1")};
  Tick now{1h};
  bool busy = false;
  int writes = 0;
};

TEST_F(ElectionTest, AvoidsTheWriterAndThenWritesNothing) {
  EXPECT_EQ(run(2s), "sw2");
  writes = 0;
  EXPECT_EQ(run(1h), "sw2");
  EXPECT_EQ(writes, 0);
}

TEST_F(ElectionTest, ReplacesAMemberThatLeavesAndDoesNotMoveBack) {
  run(5s);
  auto killed = services.extract("sw2");
  remove_candidate(view.absent.emplace_back("sw2"));
  EXPECT_EQ(run(1s), "sw3");
  run(1s);
  EXPECT_TRUE(view.absent.empty());
  services.insert(std::move(killed));
  EXPECT_EQ(run(1min), "sw3");
}

TEST_F(ElectionTest, ANewWriterFinishesItsJobAndThenResigns) {
  run(5s);
  view.writer = NodeId("sw2");
  busy = true;
  EXPECT_EQ(run(1min), "sw2");
  busy = false;
  EXPECT_EQ(run(2s), "sw1");
}

TEST_F(ElectionTest, AJobDoesNotKeepTheRoleFromAMemberThatCanArchive) {
  run(5s);
  busy = true;
  services["sw2"].self.cannot_archive = true;
  EXPECT_EQ(run(3s), "sw3");
}

TEST_F(ElectionTest, EachMemberTriesAFailingArchiveOnce) {
  services["sw3"].self.standby = true;
  for (const char* expected : {"sw2", "sw1", "sw3", "sw2", "sw2"}) {
    EXPECT_EQ(run(5s), expected);
    services[expected].self.cannot_archive = true;
  }
}

TEST_F(ElectionTest, RegistersAgainToRemoveAnImpostor) {
  run(5s);
  view.has_impostor = true;
  EXPECT_EQ(Election().next(view, services["sw3"].self, false, now), RoleChange::Register);
}

TEST_F(ElectionTest, DoesNotKeepWaitingForADeadService) {
  run(5s);
  services.erase("sw3");
  services["sw2"].self.no_repository = true;
  EXPECT_EQ(run(8s), "sw1");
  writes = 0;
  EXPECT_EQ(run(1h), "sw1");
  EXPECT_LT(writes, 16);
}

TEST_F(ElectionTest, AHolderWhoseHeartbeatStopsLosesTheRole) {
  ASSERT_EQ(run(10s), "sw2");
  for (view.heartbeat = 1; view.heartbeat < 20; ++view.heartbeat)
    ASSERT_EQ(run(Election::kHeartbeatInterval * 2), "sw2");
  services.erase("sw2");
  EXPECT_EQ(run(Election::kHeartbeatTimeout + 5s), "sw3");
}

TEST_F(ElectionTest, AHolderOfAnEarlierVersionNeedsNoHeartbeat) {
  ASSERT_EQ(run(10s), "sw2");
  writes = 0;
  EXPECT_EQ(run(1h), "sw2");
  EXPECT_EQ(writes, 0);
}

}  // namespace election_test
}  // namespace skep::backup
