#include "agent/core/fencing.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace skep::agent {
namespace fencing_test {

using protocol::Stage;
using testing::ElementsAre;
using testing::IsEmpty;

TEST(Obey, LooksAgainOnlyAtRoomsWhoseWishesDiffer) {
  const protocol::NodeSpec before;
  protocol::NodeSpec after = before;
  after.until = Stage::Serving;
  after.waits_for = "a friend";
  after.wait_reason = Reason::AwaitingDonor;
  EXPECT_THAT(*touched(before, after), IsEmpty());
  after.galera.run = true;
  EXPECT_THAT(*touched(before, after), ElementsAre("galera"));
  after.galera.epoch = 1;
  EXPECT_THAT(*touched(before, after), ElementsAre("galera", "position"));
  after.engine.certificate = "PEM";
  EXPECT_THAT(*touched(before, after), ElementsAre("engine", "galera", "images", "position"));
  after.disk.given = "SK-0007";
  EXPECT_FALSE(touched(before, after));
}

TEST(Obey, KeepsTheLastSeedItWasToldOfInThisTerm) {
  const NodeId self("sw1");
  protocol::Assign assign{.term = 1, .instance = InstanceId("i"), .goal = 1};
  assign.spec.node = self;
  assign.spec.cluster = ClusterId("c");
  assign.spec.peers = {{.node = self}};
  assign.spec.galera.epoch = 3;
  assign.spec.galera.seeder = self;
  protocol::Kept kept = *obey({}, self, assign);
  EXPECT_EQ(kept.begun, 3U);

  assign.goal = 2;
  assign.spec.galera.epoch = 4;
  assign.spec.galera.seeder = NodeId("sw2");
  kept = *obey(kept, self, assign);
  EXPECT_EQ(kept.begun, 3U);

  assign.term = 2;
  EXPECT_EQ(obey(kept, self, assign)->begun, 0U);
}

TEST(Obey, ItsRecordOfThePositionIsLoweredOnceAndOnlyWhereThatIsSaid) {
  const NodeId self("sw1");
  protocol::Assign assign{.term = 1, .instance = InstanceId("i"), .goal = 1};
  assign.spec.node = self;
  assign.spec.cluster = ClusterId("c");
  assign.spec.peers = {{.node = self}};
  assign.spec.galera.state_uuid = "u";
  assign.spec.galera.highest_seqno = 25;
  protocol::Kept kept = *obey({}, self, assign);
  const auto told = [&](std::int64_t highest, Epoch lowered_in) {
    assign.spec.galera.highest_seqno = highest;
    assign.spec.galera.lowered_in = lowered_in;
    kept = *obey(kept, self, assign);
    return kept.highest_seqno;
  };
  EXPECT_EQ(told(23, 0), 25);
  EXPECT_EQ(told(23, 4), 23);
  EXPECT_EQ(told(30, 4), 30);
  EXPECT_EQ(told(23, 4), 30);
  // A ledger from before that says so no more.
  EXPECT_EQ(told(22, 0), 30);
  EXPECT_EQ(kept.lowered_in, 4U);
}

}  // namespace fencing_test
}  // namespace skep::agent
