#include "coordinator/policy/maintenance/removal.h"

#include <gmock/gmock.h>

#include "common/reasons/commands.h"
#include "common/reasons/galera.h"
#include "coordinator/policy/explain/view_builder.h"
#include "tests/fakes/coordinator/bring_up.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace removal_test {

using protocol::Stage;
using testing::HasSubstr;
using testing::IsEmpty;

const NodeId kSw2{"sw2"};

std::string blocking_reason(const View& view, const NodeId& node = kSw2, bool excluded = false) {
  const auto blocker = check_removal(view, node, excluded);
  return blocker ? blocker->message : "";
}

/// The cluster a few seconds after sw2 lost power.
View sw2_lost() {
  View view = sample::degraded();
  view.elapsed = std::chrono::minutes(1);
  for (NodeView& node : view.nodes) node.health->galera.size = 2;
  return view;
}

void mark_lost(NodeView& node) {
  node.condition = NodeCondition::Lost;
}

TEST(RemovalSafetyTest, AllowsRemovingOneOfThree) {
  EXPECT_EQ(blocking_reason(sample::healthy()), "");
  EXPECT_EQ(blocking_reason(sw2_lost()), "");
  // The Galera view still has three members until the others notice the failure.
  EXPECT_EQ(blocking_reason(sample::degraded()), "");
}

TEST(RemovalSafetyTest, AllowsRemovingAStoppedNodeUnlessItStoppedLast) {
  View view = sample::healthy();
  view.down = true;
  for (NodeView& node : view.nodes) {
    node.health = protocol::Health{};
    node.stage = Stage::Prepared;
  }
  view.nodes[0].position = {
      .source = PositionSource::StoppedLast, .uuid = view.state_uuid, .seqno = view.highest_seqno};
  mark_lost(view.nodes[1]);
  EXPECT_EQ(blocking_reason(view), "");
  EXPECT_THAT(blocking_reason(view, NodeId("sw1")), HasSubstr("the newest data may be on sw1"));
  // The same holds while an `up` is waiting for the lost node.
  view.down = false;
  EXPECT_EQ(blocking_reason(view), "");
  --view.nodes[0].position.seqno;
  EXPECT_THAT(blocking_reason(view), HasSubstr("sw2 may have the only copy"));
  // Without a report from sw1, the ledger could be outdated.
  ++view.nodes[0].position.seqno;
  view.nodes[0].health.reset();
  EXPECT_THAT(blocking_reason(view), HasSubstr("sw2 may have the only copy"));
}

TEST(RemovalSafetyTest, TheLastMemberDoesNotVouchForANodeThatWasAhead) {
  View view = sample::healthy();
  for (NodeView& node : view.nodes) {
    node.health = protocol::Health{};
    node.stage = Stage::Prepared;
  }
  view.nodes[0].position = {
      .source = PositionSource::StoppedLast, .uuid = view.state_uuid, .seqno = view.highest_seqno};
  view.nodes[1].position = {
      .source = PositionSource::AheadOfCluster, .uuid = view.state_uuid, .seqno = 86};
  EXPECT_THAT(blocking_reason(view), HasSubstr("has transactions that the cluster lacks"));
}

TEST(RemovalSafetyTest, RefusesANodeThatMayHaveTheNewestData) {
  View view = sample::outage();
  for (NodeView& node : view.nodes) node.stage = Stage::Networked;
  EXPECT_THAT(blocking_reason(view),
              HasSubstr("no other member is serving, so sw2 may have the only copy"));
  view = sw2_lost();
  view.highest_seqno = 10483;
  EXPECT_THAT(blocking_reason(view), HasSubstr("at seqno 10482, but 10483 was committed"));
  view = sample::healthy();
  view.down = true;
  EXPECT_THAT(blocking_reason(view), HasSubstr("the cluster is stopped"));
  view = sample::healthy();
  view.state_uuid.clear();
  EXPECT_THAT(blocking_reason(view), HasSubstr("never bootstrapped"));
}

/// sw2 shut down cleanly just before a power cut lost the others' unapplied transactions.
TEST(RemovalSafetyTest, RefusesANodeThatWasAheadEvenAfterTheClusterPassesIt) {
  View view = sw2_lost();
  ASSERT_EQ(blocking_reason(view), "");
  const Config config = three_nodes();
  const Request request{};
  const ClusterState state{};
  const Now now{};
  Fleet fleet = make_fleet(config, now.tick);
  protocol::Report report{.reconciler = ReconcilerName("position")};
  report.findings.position = {.data = protocol::DataState::HasState,
                              .position = protocol::Position{view.state_uuid, 86},
                              .ahead_of = 25};
  update_node(fleet.nodes[1], report, now.tick);
  const View observed = build_view({config, request, state, fleet, now}, {}, now);
  view.nodes[1].position = observed.nodes[1].position;
  EXPECT_THAT(blocking_reason(view),
              HasSubstr("sw2 (seqno 86) has transactions that the cluster lacks"));
  // Its disk may be permanently lost, so the operator can accept the loss.
  EXPECT_THAT(blocking_reason(view), HasSubstr("--lose-after 10482"));
  EXPECT_FALSE(check_removal(view, kSw2, false, 10482));
  view.nodes[1].condition = NodeCondition::Refused;
  EXPECT_THAT(check_removal(view, kSw2, false, 10482)->message,
              HasSubstr("move its data directory away"));
}

TEST(RemovalSafetyTest, RefusesWhileAReachableNodeHasInconsistentData) {
  View view = sw2_lost();
  NodeView& sw2 = view.nodes[1];
  sw2.health->set_aside = {{.path = "/opt/mysql/inconsistent.1", .table = ""}};
  EXPECT_THAT(blocking_reason(view), IsEmpty());
  sw2.condition = NodeCondition::None;
  EXPECT_THAT(check_removal(view, kSw2, false).value().fix,
              testing::ElementsAre("skep set-aside export sw2 inconsistent.1 > FILE",
                                   "skep set-aside delete sw2 inconsistent.1"));
  sw2.health->set_aside.clear();
  EXPECT_THAT(blocking_reason(view), IsEmpty());
  ReconcilerView& galera = sw2.reconcilers.emplace_back();
  galera.name = "galera";
  for (const ReasonCode reason : {Reason::NoSpaceToSetAside, Reason::InconsistentDataHeld}) {
    galera.reason = reason;
    EXPECT_EQ(check_removal(view, kSw2, false).value().reason, reason);
  }
}

TEST(RemovalSafetyTest, RefusesWhileAnotherNodeIsNotServing) {
  View view = sw2_lost();
  EXPECT_THAT(blocking_reason(view, NodeId("sw1")),
              HasSubstr("sw1 is an active member, and sw2 is not serving"));
  view = sample::healthy();
  view.nodes[2].stage = Stage::Networked;
  view.nodes[0].health->galera.size = 1;
  EXPECT_THAT(blocking_reason(view), HasSubstr("sw2 is an active member, and sw3 is not serving"));
}

TEST(RemovalSafetyTest, RefusesOneOfTwoMembers) {
  View view = sample::healthy();
  view.nodes.pop_back();
  for (NodeView& node : view.nodes) node.health->galera.size = 2;
  EXPECT_THAT(blocking_reason(view),
              HasSubstr("Galera would lose its quorum and stop: without sw2, only 1 of 2 members"));
  EXPECT_THAT(check_removal(view, kSw2, false)->fix,
              testing::Contains(HasSubstr("skep recover --missing sw2")));
  mark_lost(view.nodes[1]);
  view.nodes[0].health->galera.size = 1;
  // The survivor needs `skep recover --missing sw2` first.
  EXPECT_THAT(blocking_reason(view),
              HasSubstr("Consul would lose its quorum: without sw2, only 1 of 2"));
  view.nodes[0].health->consul_role = protocol::ConsulRole::Voter;
  view.nodes[0].health->consul_leader = true;
  view.nodes[0].health->swarm_role = protocol::SwarmRole::Manager;
  view.nodes[0].health->swarm_leader = true;
  EXPECT_EQ(blocking_reason(view, kSw2, true), "");
  mark_lost(view.nodes[0]);
  view.nodes[1].condition = NodeCondition::None;
  view.nodes[1].health->galera.size = 1;
  EXPECT_THAT(blocking_reason(view, NodeId("sw1")),
              HasSubstr("Consul would lose its quorum: without sw1"));
}

TEST(RemovalSafetyTest, CountsTheVoteUnlessTheNodeIsOffOrExcluded) {
  View view = sw2_lost();
  view.nodes[0].health->galera.size = 1;
  view.nodes[0].health->consul_role = protocol::ConsulRole::Voter;
  view.nodes[0].health->consul_leader = true;
  mark_lost(view.nodes[2]);
  EXPECT_THAT(blocking_reason(view),
              HasSubstr("Consul would lose its quorum: without sw2, only 1 of 3"));
  EXPECT_EQ(blocking_reason(view, kSw2, true), "");
  view.nodes[0].health->consul_role = protocol::ConsulRole::Voter;
  view.nodes[0].health->consul_leader = false;
  EXPECT_THAT(blocking_reason(view, kSw2, true), HasSubstr("Consul would lose its quorum"));
}

TEST(RemovalSafetyTest, AnActiveMemberOfTwoCanRetireButCountsWhileItVotes) {
  View view = sample::healthy();
  view.nodes.pop_back();
  for (NodeView& node : view.nodes) node.health->galera.size = 2;
  NodeView& sw2 = view.nodes[1];
  EXPECT_FALSE(check_retirement(view, sw2));
  sw2.server = false;
  EXPECT_EQ(check_vote_removal(view, sw2).value().reason, Reason::RemovalBreaksQuorum);
  sw2.health->consul_role = protocol::ConsulRole::None;
  sw2.health->swarm_role = protocol::SwarmRole::Worker;
  EXPECT_FALSE(check_vote_removal(view, sw2));
}

}  // namespace removal_test
}  // namespace skep::coordinator
