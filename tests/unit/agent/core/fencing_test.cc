#include "agent/core/fencing.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/reasons/policy.h"

namespace skep::agent {
namespace fencing_test {

using protocol::Stage;
using testing::ElementsAre;
using testing::IsEmpty;

TEST(Fencing, AffectsOnlyReconcilersWhoseInputChanged) {
  const protocol::NodeSpec before;
  protocol::NodeSpec after = before;
  after.target_stage = Stage::Serving;
  after.wait_message = "waiting for a donor";
  after.wait_reason = Reason::AwaitingDonor;
  EXPECT_THAT(*affected_reconcilers(before, after), IsEmpty());
  after.galera.run = true;
  EXPECT_THAT(*affected_reconcilers(before, after), ElementsAre("galera"));
  after.galera.epoch = 1;
  EXPECT_THAT(*affected_reconcilers(before, after), ElementsAre("galera", "position"));
  after.engine.log_max_size = "20m";
  EXPECT_THAT(*affected_reconcilers(before, after),
              ElementsAre("engine", "galera", "images", "position"));
  after.disk.approved_disk = "SK-0007";
  EXPECT_FALSE(affected_reconcilers(before, after));
}

TEST(Fencing, RejectsASpecFromBeforeARestoreEvenInANewTerm) {
  const NodeId self("sw1");
  protocol::Assign assign{.term = 1, .instance = InstanceId("i"), .generation = 1};
  assign.spec.node = self;
  assign.spec.cluster = ClusterId("c");
  assign.spec.peers = {{.node = self}};
  assign.spec.restore.epoch = 3;
  const protocol::PersistentState state = *accept_assign({}, self, assign);
  assign.term = 2;
  assign.spec.restore.epoch = 0;
  EXPECT_EQ(accept_assign(state, self, assign).error().reason, Reason::LedgerOutdated);
}

TEST(Fencing, RefusesAStandbyWhoseCopyHasMissedARevision) {
  const NodeId self("sw1");
  protocol::Assign assign{.term = 1, .instance = InstanceId("i"), .generation = 1, .revision = 8};
  assign.spec.node = self;
  assign.spec.cluster = ClusterId("c");
  assign.spec.peers = {{.node = self}};
  protocol::PersistentState state = *accept_assign({}, self, assign);
  assign.revision = 7;  // A delayed message.
  state = *accept_assign(state, self, assign);

  assign.term = 2;
  assign.takeover_from = {1, 7};
  EXPECT_EQ(accept_assign(state, self, assign).error().reason, Reason::LedgerOutdated);
  assign.takeover_from = {1, 8};
  EXPECT_TRUE(accept_assign(state, self, assign));
  assign.takeover_from.reset();  // The operator has decided, or most nodes have accepted.
  EXPECT_EQ(accept_assign(state, self, assign)->ledger_version(), (protocol::LedgerVersion{2, 7}));
}

TEST(Fencing, RemembersItsLastBootstrapWithinATerm) {
  const NodeId self("sw1");
  protocol::Assign assign{.term = 1, .instance = InstanceId("i"), .generation = 1};
  assign.spec.node = self;
  assign.spec.cluster = ClusterId("c");
  assign.spec.peers = {{.node = self}};
  assign.spec.galera.epoch = 3;
  assign.spec.galera.bootstrap_node = self;
  protocol::PersistentState state = *accept_assign({}, self, assign);
  EXPECT_EQ(state.bootstrap_epoch, 3U);

  assign.generation = 2;
  assign.spec.galera.epoch = 4;
  assign.spec.galera.bootstrap_node = NodeId("sw2");
  state = *accept_assign(state, self, assign);
  EXPECT_EQ(state.bootstrap_epoch, 3U);

  assign.term = 2;
  EXPECT_EQ(accept_assign(state, self, assign)->bootstrap_epoch, 0U);
}

TEST(Fencing, LowersTheHighWaterMarkOnlyOncePerExplicitReset) {
  const NodeId self("sw1");
  protocol::Assign assign{.term = 1, .instance = InstanceId("i"), .generation = 1};
  assign.spec.node = self;
  assign.spec.cluster = ClusterId("c");
  assign.spec.peers = {{.node = self}};
  assign.spec.galera.state_uuid = "u";
  assign.spec.galera.highest_seqno = 25;
  protocol::PersistentState state = *accept_assign({}, self, assign);
  const auto mark_after = [&](std::int64_t highest, Epoch lowered_in) {
    assign.spec.galera.highest_seqno = highest;
    assign.spec.galera.seqno_reset_epoch = lowered_in;
    state = *accept_assign(state, self, assign);
    return state.highest_seqno;
  };
  EXPECT_EQ(mark_after(23, 0), 25);
  EXPECT_EQ(mark_after(23, 4), 23);
  EXPECT_EQ(mark_after(30, 4), 30);
  EXPECT_EQ(mark_after(23, 4), 30);
  // A ledger from before the reset does not know about it.
  EXPECT_EQ(mark_after(22, 0), 30);
  EXPECT_EQ(state.seqno_reset_epoch, 4U);
}

}  // namespace fencing_test
}  // namespace skep::agent
