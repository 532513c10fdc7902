#include "coordinator/policy/bringup/gate_join.h"

#include <gmock/gmock.h>

#include "common/reasons/galera.h"
#include "common/reasons/policy.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace gate_join_test {

using testing::HasSubstr;

const std::string kUuid = "6f1d2c3a-7b1e-11f0-9d55-000000000001";

class GateJoinTest : public testing::Test {
 protected:
  GateJoinTest() {
    state.apply(Put{{{fact::kBootstrapGate, 1U}, {fact::kStateUuid, kUuid}}});
    for (NodeState& target : fleet.nodes) {
      target.phase = Phase::Online;
      target.health.emplace().volumes["mysql"].size = gib(10);
    }
    set_serving(fleet.nodes[0], gib(23));
  }
  static void set_serving(NodeState& node, Bytes data) {
    protocol::GaleraSample& sample = node.health->galera;
    sample.answered = true;
    sample.state = "Synced";
    sample.cluster_status = "Primary";
    sample.state_uuid = kUuid;
    sample.last_committed = 7;
    sample.transfer.bytes = data;
    node.health->volumes["mysql"].used = gib(100);
  }
  /// Makes the node a member that needs an SST.
  void lose_state(int number) {
    state.apply(Put{{{fact::kMember.of(node(number)), 1U}}});
    fleet.find(node(number))->reconcilers["galera"].report.findings.galera.stateless = true;
  }
  Gate gate() const { return gate_join({config, {}, state, fleet, {}}, fleet.nodes[2]); }

  Config config = three_nodes();
  ClusterState state;
  Fleet fleet = make_fleet(config, Tick{});
};

TEST_F(GateJoinTest, RefusesADiskSmallerThanTheData) {
  EXPECT_TRUE(gate().refused);
  EXPECT_THAT(gate().message, HasSubstr("sw1 has 23.0 GiB of data, but the mysql volume holds only "
                                        "10.0 GiB. Enlarge it"));
}

TEST_F(GateJoinTest, ANewMachineNeedsEnoughFreeSpace) {
  set_serving(fleet.nodes[0], gib(9));
  fleet.nodes[2].health->volumes["mysql"].used = gib(2);
  EXPECT_FALSE(gate().refused);
  state.apply(Put{{{fact::kNeverJoined.of(node(3)), true}}});
  EXPECT_EQ(gate().reason, Reason::DiskTooSmall);
}

TEST_F(GateJoinTest, DoesNotRetryAJoinThatCannotFit) {
  state.apply(Put{{{fact::kJoinAllowed.of(node(3)), 1U}}});
  EXPECT_EQ(gate().reason, Reason::DiskTooSmall);
}

TEST_F(GateJoinTest, MemberHeldForSpaceLeavesTheSstQueue) {
  set_serving(fleet.nodes[0], gib(1));
  lose_state(2);
  lose_state(3);
  EXPECT_FALSE(gate().open);
  fleet.nodes[1].reconcilers["galera"].report.reason = Reason::NoSpaceToSetAside;
  EXPECT_TRUE(gate().open) << gate().message;
}

TEST_F(GateJoinTest, JoinerHeldForSpaceYieldsItsSlot) {
  set_serving(fleet.nodes[0], gib(1));
  state.apply(Put{{{fact::kJoinAllowed.of(node(3)), 1U}}});
  EXPECT_TRUE(would_joiners_outvote({config, {}, state, fleet, {}}));
  fleet.nodes[2].reconcilers["galera"].report.reason = Reason::NoSpaceToSetAside;
  EXPECT_FALSE(would_joiners_outvote({config, {}, state, fleet, {}}));
  EXPECT_TRUE(gate().open) << gate().message;

  // It must not start while another node uses the slot.
  state.apply(Put{{{fact::kJoinAllowed.of(node(2)), 1U}}});
  EXPECT_FALSE(gate().open);
}

TEST_F(GateJoinTest, ChecksDiskSpaceForAMemberThatNeedsSst) {
  lose_state(3);
  EXPECT_THAT(gate().message, HasSubstr("the disk is too small"));

  // A node without enough space does not block the queue.
  lose_state(2);
  fleet.nodes[2].health->volumes["mysql"].size = gib(30);
  EXPECT_TRUE(gate().open) << gate().message;
}

TEST_F(GateJoinTest, ComparesWithTheSmallestDonor) {
  set_serving(fleet.nodes[1], gib(10));
  EXPECT_FALSE(gate().refused);
}

TEST_F(GateJoinTest, CountsSparseFilesByTheirDiskUsage) {
  fleet.nodes[0].health->volumes["mysql"].used = gib(9);
  EXPECT_FALSE(gate().refused);
}

TEST_F(GateJoinTest, SkipsTheSpaceCheckIfTheDataSizeIsUnknown) {
  set_serving(fleet.nodes[0], Bytes{});
  EXPECT_FALSE(gate().refused);
}

}  // namespace gate_join_test
}  // namespace skep::coordinator
