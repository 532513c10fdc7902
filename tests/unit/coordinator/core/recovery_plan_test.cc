// Calls the recovery policy directly, with a hand-built ledger and fleet.

#include <gmock/gmock.h>

#include <algorithm>

#include "coordinator/core/core.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/policy/bringup/plan_bootstrap.h"
#include "coordinator/policy/recovery/gate_recovery.h"
#include "coordinator/policy/recovery/outage.h"
#include "coordinator/policy/recovery/plan_quorum_recovery.h"
#include "coordinator/policy/recovery/plan_recover.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/spec/server_settings.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace recovery_plan_test {

using protocol::Stage;
using testing::HasSubstr;

class RecoveryPlanTest : public testing::Test {
 protected:
  RecoveryPlanTest() {
    state.apply(Put{{{fact::kIncarnation, 1U},
                     {fact::kQuorateGate, 1U},
                     {fact::kBootstrapGate, 1U},
                     {fact::kEpoch, 1U},
                     {fact::kStateUuid, kUuid}}});
    for (NodeState& member : fleet.nodes) {
      member.phase = Phase::Online;
      member.health.emplace();
      member.health->galera.container_running = true;
      member.history.non_primary_since = Tick{};
    }
  }
  PolicyInput input() const { return {config, request, state, fleet, now}; }
  void begin_without_sw3() {
    state.apply(Begin{{.params = RecoveryIntent{.epoch = 2, .excluded = {NodeId("sw3")}}}});
    state.apply(Put{{{fact::kEpoch, 2U},
                     {fact::kBootstrapGate, kUnset},
                     {fact::kExcluded.of(NodeId("sw3")), Exclusion{}}}});
  }

  /// Records a bootstrap of sw1, and marks its spec as sent.
  NodeState& begin_bootstrap_of_sw1() {
    begin_without_sw3();
    state.apply(Begin{{.node = node(1), .params = BootstrapIntent{2, Position{kUuid, 100}}}});
    NodeState& bootstrapper = fleet.nodes[0];
    bootstrapper.spec.sent.emplace();
    bootstrapper.spec.sent->galera.bootstrap_node = node(1);
    bootstrapper.spec.generation_sent_at = now.tick;
    return bootstrapper;
  }

  /// Starts a recovery like `skep recover --missing`, and returns the facts that it writes.
  FactUpdates begin_without(std::vector<NodeId> missing) {
    request = RecoverRequest{.missing = missing, .assume_off = std::move(missing)};
    fleet.nodes[2].phase = Phase::Absent;
    for (NodeState& member : fleet.nodes) member.history.samples = 2;
    const auto started = begin_recovery(input());
    if (!started) return {};
    for (const Entry& entry : started->entries) state.apply(entry);
    fleet.nodes[2].phase = Phase::Online;
    return written_facts(*started);
  }
  void report_positions(Epoch epoch) {
    for (NodeState& member : fleet.nodes) {
      member.spec.first_generation = 1;
      member.hello.emplace();
      for (const char* name : {"position", "consul", "swarm", "network"}) {
        ReconcilerStatus& reconciler = member.reconcilers[name];
        reconciler.ready_generation = 1;
        reconciler.report = {.reconciler = ReconcilerName(name),
                             .state = protocol::ReconcilerState::Ready};
      }
      member.reconcilers["position"].report.findings.position = {
          .data = protocol::DataState::HasState,
          .epoch = epoch,
          .position = Position{std::string(kUuid), 100}};
    }
  }
  static void make_primary(NodeState& node) {
    node.health->galera = {.container_running = true,
                           .answered = true,
                           .state = "Synced",
                           .cluster_status = "Primary",
                           .state_uuid = kUuid,
                           .ready = true};
  }
  static bool includes(const FactUpdates& updates, const FactUpdate& update) {
    return std::ranges::find(updates, update) != updates.end();
  }
  static Exclusion diverged_at(Seqno seqno) { return {Position{kUuid, seqno}}; }
  static FactUpdates written_facts(const Decision& decision) {
    FactUpdates all;
    for (const Entry& entry : decision.entries) {
      if (const auto* put = std::get_if<Put>(&entry)) all.append(put->facts);
    }
    return all;
  }

  static constexpr const char* kUuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";
  Config config = three_nodes();
  Request request = UpRequest{};
  ClusterState state;
  Fleet fleet = make_fleet(config, Tick{});
  Now now{.tick = Tick(kPrimaryRestoreTimeout), .utc = {}};
};

// A pending Docker change lowers the node's stage to Enrolled while its member keeps running
// without a Primary Component.
TEST_F(RecoveryPlanTest, RunningNonPrimaryMemberCountsAtAnyStage) {
  const auto started = begin_recovery(input());
  ASSERT_TRUE(started);
  EXPECT_EQ(started->event, EventKind::RecoveryStarted);
  config.recover = RecoveryMode::Manual;
  EXPECT_FALSE(begin_recovery(input()));
  ASSERT_TRUE(check_outage(input()));
  EXPECT_THAT(check_outage(input())->message, HasSubstr("skep recover"));
  fleet.nodes[1].health->galera.container_running = false;
  EXPECT_FALSE(check_outage(input()));
}

// Regression: after a full power cut, a member was stopped just as the Primary Component formed.
TEST_F(RecoveryPlanTest, WaitsAfterSavedViewChanges) {
  now.tick = Tick(kPrimaryRestoreTimeout - kUnrestorableViewTimeout - kHeartbeatInterval);
  const auto report_view = [&](NodeState& node, const protocol::SavedView& view) {
    update_node(node,
                protocol::Report{.reconciler = ReconcilerName("galera"),
                                 .state = protocol::ReconcilerState::Waiting,
                                 .findings = {.galera = {.restorable_view = view}}},
                now.tick);
  };
  for (NodeState& member : fleet.nodes) report_view(member, protocol::SavedView{13, "48901a98", 3});
  now.tick += kHeartbeatInterval;
  EXPECT_FALSE(begin_recovery(input()));
  report_view(fleet.nodes[0], protocol::SavedView{17, "48901a98", 3});
  EXPECT_FALSE(begin_recovery(input()));
  now.tick += kUnrestorableViewTimeout - Duration(1);
  EXPECT_FALSE(begin_recovery(input()));
  now.tick += Duration(1);
  EXPECT_TRUE(begin_recovery(input())) << "neither view can be restored";
}

// The remaining agent waits for Consul and never reaches the database.
TEST_F(RecoveryPlanTest, SuggestsMissingNodesIfConsulHasNoQuorum) {
  report_positions(1);
  now.tick = Tick(2 * kEnrollTimeout);
  fleet.nodes[0].health->galera.container_running = false;
  ReconcilerStatus& consul = fleet.nodes[0].reconcilers["consul"];
  consul.ready_generation = 0;
  consul.report.stage = Stage::Quorate;
  consul.report.state = protocol::ReconcilerState::Waiting;
  for (const std::size_t gone : {1U, 2U}) {
    fleet.nodes[gone].phase = Phase::Lost;
    fleet.nodes[gone].phase_message = "the agent is not responding";
  }
  ASSERT_TRUE(check_outage(input()));
  EXPECT_THAT(check_outage(input())->message, HasSubstr("`skep recover --missing sw2 sw3"));

  // Two of three servers will soon elect a leader.
  fleet.nodes[1].phase = Phase::Online;
  EXPECT_FALSE(check_outage(input()));
}

// sw4 was removed from skep.yaml but is still in the ledger.
TEST_F(RecoveryPlanTest, OutageNamesUnlistedNode) {
  state.apply(Put{{{fact::kNotAdopted.of(NodeId("sw4")), true}}});
  EXPECT_FALSE(begin_recovery(input()));
  ASSERT_TRUE(check_outage(input()));
  EXPECT_THAT(check_outage(input())->message, HasSubstr("sw4 may have the newest data"));
}

// A member at its connection limit fails the probe, but may still be serving its clients.
TEST_F(RecoveryPlanTest, DoesNotRecoverWhileAMemberMayBeServing) {
  NodeState& full = fleet.nodes[1];
  protocol::Health health = *full.health;
  ++health.sequence;
  health.galera.may_serve = true;
  health.galera.phase = protocol::GaleraPhase::Unresponsive;
  health.galera.probe_error = "1040 Too many connections";
  update_node(full, health, now.tick);
  EXPECT_FALSE(begin_recovery(input()));
  EXPECT_FALSE(check_outage(input()));
  request = RecoverRequest{};
  EXPECT_FALSE(gate_recovery(input()).open);
  EXPECT_THAT(gate_recovery(input()).message, HasSubstr("1040 Too many connections"));
}

TEST_F(RecoveryPlanTest, OpenRecoveryCountsFormerMembers) {
  for (const int i : {1, 2, 3}) state.apply(Put{{{fact::kMember.of(node(i)), 1U}}});
  (void)begin_without({node(3)});
  for (const std::size_t i : {1U, 2U}) fleet.nodes[i].phase = Phase::Lost;
  request = RecoverRequest{.missing = {node(2), node(3)}, .assume_off = {node(2), node(3)}};
  EXPECT_THAT(gate_recovery(input()).message, HasSubstr("2 of 3 members"));
}

// sw4 and sw5 crashed before the other three were partitioned.
TEST_F(RecoveryPlanTest, RefusesToExcludeMajorityOfLastView) {
  for (const int i : {4, 5}) {
    config.nodes.push_back({.name = node(i)});
    fleet.index_by_name[node(i).value] = fleet.nodes.size();
    fleet.nodes.push_back(fleet.nodes[0]);
    fleet.nodes.back().name = node(i);
  }
  for (NodeState& member : fleet.nodes) {
    member.history.samples = 2;
    state.apply(Put{{{fact::kMember.of(member.name), 1U}}});
  }
  fleet.nodes[0].reconcilers["galera"].report.findings.galera.last_view =
      protocol::SavedView{7, "5e11", 3};
  request = RecoverRequest{};
  const auto started = begin_recovery(input());
  ASSERT_TRUE(started);

  request = RecoverRequest{.missing = {node(2), node(3)}, .assume_off = {node(2), node(3)}};
  for (const std::size_t i : {1U, 2U}) fleet.nodes[i].phase = Phase::Lost;
  const std::string message = "a majority of the last view, which had 3 members";
  EXPECT_THAT(gate_recovery(input()).message, HasSubstr(message));
  // Members forget the view when they are stopped for a recovery, but the ledger does not.
  for (const Entry& entry : started->entries) state.apply(entry);
  fleet.nodes[0].reconcilers.clear();
  EXPECT_THAT(gate_recovery(input()).message, HasSubstr(message));

  // sw4 was in the view too, so at most one of the missing nodes was.
  fleet.nodes[3].reconcilers["galera"].report.findings.galera.last_view =
      protocol::SavedView{7, "5e11", 3};
  EXPECT_TRUE(gate_recovery(input()).open) << gate_recovery(input()).message;
}

// sw1 may have formed a Primary Component before it became unreachable.
TEST_F(RecoveryPlanTest, BootstrapNodeIsMajorityUntilAnotherJoins) {
  begin_bootstrap_of_sw1();
  state.apply(Put{{{fact::kMemberBeforeRecovery.of(NodeId("sw1")), 1U},
                   {fact::kMemberBeforeRecovery.of(NodeId("sw2")), 1U}}});
  for (NodeState& member : fleet.nodes) member.history.samples = 2;
  fleet.nodes[0].phase = Phase::Lost;
  request = RecoverRequest{.missing = {node(1)}, .assume_off = {node(1)}};
  EXPECT_THAT(gate_recovery(input()).message, HasSubstr("no other member has joined"));
  fleet.nodes[0].phase = Phase::Absent;
  EXPECT_TRUE(gate_recovery(input()).open) << gate_recovery(input()).message;
}

TEST_F(RecoveryPlanTest, RefusesToExcludeMachineInUnknownPowerState) {
  for (NodeState& member : fleet.nodes) member.history.samples = 2;
  fleet.nodes[2].phase = Phase::Absent;
  fleet.nodes[2].machine = Machine{.node = node(3), .may_run = true};
  request = RecoverRequest{.missing = {node(3)}};
  EXPECT_FALSE(gate_recovery(input()).open);
  fleet.nodes[2].machine->may_run = false;
  EXPECT_TRUE(gate_recovery(input()).open) << gate_recovery(input()).message;
}

// sw2 and sw3 restarted without learning that sw1 had recovered without them.
TEST_F(RecoveryPlanTest, ExcludedNodesInSeparatePrimaryHaveNotJoined) {
  state.apply(set_cluster_settings(state, desired_settings(input())));
  report_positions(1);
  for (NodeState& member : fleet.nodes) make_primary(member);
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    state.apply(Begin{{.node = node(1), .params = params}});
    state.apply(End{node(1), params});
  }
  for (const int i : {2, 3}) {
    state.apply(Put{{{fact::kExcluded.of(node(i)), Exclusion{Position{kUuid, 100}}}}});
    fleet.find(node(i))->health->galera.size = 2;
  }
  fleet.nodes[0].health->galera.size = 1;
  auto decision = next_decision(input());
  ASSERT_TRUE(decision);
  EXPECT_EQ(decision->message, "sw1 joined the cluster");
  // Their seqnos must not raise the high-water mark, or sw1 would stop serving.
  for (const int i : {1, 2, 3}) fleet.find(node(i))->health->galera.last_committed = 100 * i;
  EXPECT_TRUE(
      includes(written_facts(plan_high_water_mark(input()).value()), {fact::kHighestSeqno, 100}));

  for (NodeState& member : fleet.nodes) member.health->galera.size = 3;
  decision = next_decision(input());
  ASSERT_TRUE(decision);
  EXPECT_EQ(decision->message, "sw1, sw2, sw3 joined the cluster");
}

// That bootstrap may have committed rows that diverge from the excluded node's.
TEST_F(RecoveryPlanTest, DoesNotReadmitNodeAfterBootstrapWithoutIt) {
  (void)begin_without({node(3)});
  EXPECT_TRUE(include_returned_nodes(input()));
  state.apply(Begin{{.node = node(1), .params = BootstrapIntent{2, Position{kUuid, 100}}}});
  state.apply(End::failed(state.intents.back(), "it died"));
  state.apply(Put{{{fact::kEpoch, 3U}}});
  EXPECT_FALSE(include_returned_nodes(input()));
}

TEST_F(RecoveryPlanTest, SuggestsExcludingCancelledGuest) {
  now.tick += std::chrono::minutes(10);
  fleet.nodes[2].phase = Phase::Refused;
  fleet.nodes[2].refused = Error{Code::Refused, "the guest was cancelled"};
  ASSERT_TRUE(check_outage(input()));
  EXPECT_THAT(check_outage(input())->message, HasSubstr("`skep recover --missing sw3`"));
  config.capabilities.manages_machines = false;
  EXPECT_THAT(check_outage(input())->message, HasSubstr("--missing sw3 --assume-off sw3`"));
  // A refused node whose agent connected may be serving under another ledger.
  fleet.nodes[2].hello.emplace();
  EXPECT_FALSE(check_outage(input()));
}

// The command that completes the bootstrap may use a skep.yaml with another name for sw3.
TEST_F(RecoveryPlanTest, ReadsExcludedNodesFromLedger) {
  begin_bootstrap_of_sw1();
  config.nodes[2].name = NodeId("sw99");
  fleet.nodes[2].name = NodeId("sw99");
  make_primary(fleet.nodes[0]);
  const auto ended = end_bootstrap(input());
  ASSERT_TRUE(ended);
  for (const Entry& entry : ended->entries) state.apply(entry);
  EXPECT_EQ(state.get(fact::kExcluded.of(NodeId("sw3"))), (Exclusion{Position{kUuid, 100}}));
  EXPECT_FALSE(state.has(fact::kExcluded.of(NodeId("sw1"))));
}

// sw2 was still waiting for its SST when the power failed again.
TEST_F(RecoveryPlanTest, PendingForcedSstSurvivesNewEpoch) {
  state.apply(Put{{{fact::kForceSstEpoch.of(NodeId("sw2")), 1U},
                   {fact::kForceSstEpoch.of(NodeId("sw3")), 1U},
                   {fact::kMember.of(NodeId("sw3")), 1U}}});
  const auto started = begin_recovery(input());
  ASSERT_TRUE(started);
  for (const Entry& entry : started->entries) state.apply(entry);
  EXPECT_EQ(state.get(fact::kEpoch), 2U);
  EXPECT_TRUE(needs_forced_sst(state, node(2)));
  EXPECT_FALSE(needs_forced_sst(state, node(3)));
}

// `up` was interrupted after sending the spec, so sw3 may have joined and have the newest rows.
TEST_F(RecoveryPlanTest, ReadmittedNodeIsCandidateEvenIfJoinWasNotObserved) {
  const NodeId sw3 = node(3);
  const auto excluded = fact::kExcluded.of(sw3);
  state.apply(Put{{{excluded, diverged_at(90)}}});
  ASSERT_TRUE(begin_recovery(input()));
  EXPECT_EQ(written_facts(*begin_recovery(input())).find(excluded), nullptr);
  state.apply(Put{{{fact::kJoinAllowed.of(NodeId("sw3")), 1U}}});
  EXPECT_TRUE(includes(written_facts(*begin_recovery(input())), {excluded, kUnset}));

  state.apply(Put{{{fact::kDown, DownState::Done}}});
  EXPECT_TRUE(includes(written_facts(next_decision(input()).value()), {excluded, kUnset}));
  state.apply(Put{{{fact::kDown, kUnset}}});
  EXPECT_TRUE(includes(begin_without({sw3}), {excluded, Exclusion{}})) << "from the next bootstrap";
}

// A Primary Component that restored itself still uses the old Galera cluster name.
TEST_F(RecoveryPlanTest, RenamesGaleraClusterOnlyOnBootstrap) {
  const auto started = begin_without({node(3)});
  EXPECT_EQ(started.find(fact::kGroupEpoch), nullptr);
  report_positions(2);
  make_primary(fleet.nodes[0]);
  auto decision = begin_bootstrap(input());
  ASSERT_TRUE(decision);
  EXPECT_EQ(decision->event, EventKind::GateOpened);
  EXPECT_EQ(written_facts(*decision).find(fact::kGroupEpoch), nullptr);

  for (NodeState& member : fleet.nodes) member.health->galera = {};
  decision = begin_bootstrap(input());
  ASSERT_TRUE(decision);
  EXPECT_EQ(decision->event, EventKind::BootstrapStarted);
  EXPECT_TRUE(includes(written_facts(*decision), {fact::kGroupEpoch, 2U}));
  // The rename must be recorded first, because the bootstrap can start as soon as it is recorded.
  EXPECT_TRUE(std::holds_alternative<Begin>(decision->entries.back()));
}

// The ledger was restored from a backup, and no node has the last 20 commits.
TEST_F(RecoveryPlanTest, OldLedgerLearnsHighWaterMarkFromAgents) {
  state.apply(Put{{{fact::kBootstrapGate, kUnset}, {fact::kEpoch, 2U}}});
  report_positions(2);
  for (NodeState& member : fleet.nodes) member.health->galera = {};
  fleet.nodes[1].hello->persistent_state = {.state_uuid = kUuid, .highest_seqno = 120};
  const auto learned = begin_bootstrap(input());
  ASSERT_TRUE(learned);
  EXPECT_EQ(learned->message, "the agent saw seqno 120 committed");
  EXPECT_EQ(learned->node, node(2));
  for (const Entry& entry : learned->entries) state.apply(entry);
  EXPECT_FALSE(begin_bootstrap(input()));
  EXPECT_THAT(decide_bootstrap(input()).gate.message,
              HasSubstr("seqno 120 was committed, but the highest"));

  // The agent does not know yet that the operator accepted the loss.
  state.apply(Put{{{fact::kHighestSeqno, 100}, {fact::kSeqnoLoweredEpoch, 2U}}});
  const auto bootstraps = begin_bootstrap(input());
  ASSERT_TRUE(bootstraps);
  EXPECT_EQ(bootstraps->event, EventKind::BootstrapStarted);
}

// Excluding a node accepts the loss of commits that only its agent has seen.
TEST_F(RecoveryPlanTest, ExclusionLowersHighWaterMark) {
  (void)begin_without({node(3)});
  report_positions(2);
  for (NodeState& member : fleet.nodes) member.health->galera = {};
  fleet.nodes[2].hello->persistent_state = {.state_uuid = kUuid, .highest_seqno = 120};
  const auto decision = begin_bootstrap(input());
  ASSERT_TRUE(decision);
  EXPECT_EQ(decision->event, EventKind::BootstrapStarted);
  EXPECT_TRUE(includes(written_facts(*decision), {fact::kSeqnoLoweredEpoch, 2U}));
}

// The agent was never informed that a recovery had lowered the mark.
TEST_F(RecoveryPlanTest, MarkOfExcludedNodeDoesNotBlockLaterBootstrap) {
  state.apply(Put{{{fact::kBootstrapGate, kUnset},
                   {fact::kEpoch, 3U},
                   {fact::kExcluded.of(NodeId("sw3")), Exclusion{Position{kUuid, 90}}}}});
  report_positions(3);
  for (NodeState& member : fleet.nodes) member.health->galera = {};
  fleet.nodes[2].hello->persistent_state = {.state_uuid = kUuid, .highest_seqno = 120};
  const auto decision = begin_bootstrap(input());
  ASSERT_TRUE(decision);
  EXPECT_EQ(decision->event, EventKind::BootstrapStarted);
}

// Otherwise, once the cluster reaches 105 again, sw3 would join by IST with different rows.
TEST_F(RecoveryPlanTest, BootstrapFromLowerSeqnoLowersDivergencePoint) {
  const NodeId sw3 = node(3);
  const auto excluded = fact::kExcluded.of(sw3);
  state.apply(
      Put{{{fact::kBootstrapGate, kUnset}, {fact::kEpoch, 3U}, {excluded, diverged_at(105)}}});
  report_positions(3);
  for (NodeState& member : fleet.nodes) member.health->galera = {};
  EXPECT_TRUE(
      includes(written_facts(begin_bootstrap(input()).value()), {excluded, diverged_at(100)}));

  state.apply(Put{{{excluded, diverged_at(90)}}});
  EXPECT_EQ(written_facts(begin_bootstrap(input()).value()).find(excluded), nullptr);

  for (NodeState& member : fleet.nodes)
    member.reconcilers["position"].report.findings.position.ahead_of = 80;
  EXPECT_TRUE(
      includes(written_facts(begin_bootstrap(input()).value()), {excluded, diverged_at(80)}))
      << "the bootstrap node itself diverged at 80";
}

// This ledger may be an old copy from before that node bootstrapped.
TEST_F(RecoveryPlanTest, RefusesFirstBootstrapIfFirstNodeIsUnlisted) {
  state.apply(Put{{{fact::kStateUuid, kUnset},
                   {fact::kBootstrapGate, kUnset},
                   {fact::kNodeNumber.of(NodeId("sw1")), 1U},
                   {fact::kNodeNumber.of(NodeId("sw9")), 0U},
                   {fact::kNotAdopted.of(NodeId("sw9")), true}}});
  report_positions(1);
  for (NodeState& member : fleet.nodes) {
    member.health->galera = {};
    member.reconcilers["position"].report.findings.position = {.data = protocol::DataState::Empty,
                                                               .epoch = 1};
  }
  EXPECT_THAT(decide_bootstrap(input()).gate.message, HasSubstr("sw9 may have the newest data"));

  state.apply(Put{{{fact::kNodeNumber.of(NodeId("sw9")), 4U}}});
  EXPECT_TRUE(decide_bootstrap(input()).source) << "other unlisted nodes do not block it";
}

TEST_F(RecoveryPlanTest, KeepsGaleraClusterNameIfAllNodesReturn) {
  (void)begin_without({node(3)});
  const auto taken = include_returned_nodes(input());
  ASSERT_TRUE(taken);
  for (const Entry& entry : taken->entries) state.apply(entry);
  report_positions(state.get(fact::kEpoch));
  for (NodeState& member : fleet.nodes) member.health->galera = {};
  const auto decision = begin_bootstrap(input());
  ASSERT_TRUE(decision);
  EXPECT_EQ(decision->event, EventKind::BootstrapStarted);
  EXPECT_EQ(written_facts(*decision).find(fact::kGroupEpoch), nullptr);
}

// The power failed after the token was consumed but before a view was saved, so the restarted
// member tries to join a cluster that does not exist.
TEST_F(RecoveryPlanTest, InterruptedBootstrapFailsAfterTimeout) {
  NodeState& bootstrapper = begin_bootstrap_of_sw1();
  ReconcilerStatus& reconciler = bootstrapper.reconcilers["galera"];
  reconciler.observed_at = now.tick;
  reconciler.report = {.reconciler = ReconcilerName("galera"),
                       .state = protocol::ReconcilerState::Waiting};
  EXPECT_FALSE(end_bootstrap(input()));
  reconciler.report.findings.galera.bootstrap_interrupted = true;
  EXPECT_FALSE(end_bootstrap(input()));  // It may still restore its own view.
  now.tick += kBootstrapStartTimeout;
  const auto ended = end_bootstrap(input());
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->event, EventKind::BootstrapFailed);
  EXPECT_THAT(ended->message, HasSubstr("has no cluster to join"));
  reconciler.report.findings = {};
  EXPECT_FALSE(end_bootstrap(input()));
}

TEST_F(RecoveryPlanTest, SingleStartFailureDoesNotFailBootstrapImmediately) {
  NodeState& bootstrapper = begin_bootstrap_of_sw1();
  bootstrapper.health->galera.container_running = false;
  now.tick += 2 * kBootstrapStartTimeout;
  ReconcilerStatus& reconciler = bootstrapper.reconcilers["galera"];
  reconciler.observed_at = now.tick;
  reconciler.state_since = now.tick;
  reconciler.report = {.reconciler = ReconcilerName("galera"),
                       .state = protocol::ReconcilerState::Failed,
                       .message = "start db-sw1: port is already allocated"};
  EXPECT_FALSE(end_bootstrap(input()));
  now.tick += kBootstrapIdleTimeout;
  const auto ended = end_bootstrap(input());
  ASSERT_TRUE(ended);
  EXPECT_THAT(ended->message, HasSubstr("MariaDB is not running"));
}

// The machine was replaced, or its position recovery failed. The next epoch will check again.
TEST_F(RecoveryPlanTest, RefusedBootstrapFails) {
  NodeState& bootstrapper = begin_bootstrap_of_sw1();
  bootstrapper.health->galera.container_running = false;
  now.tick += kBootstrapStartTimeout + kBootstrapIdleTimeout;
  ReconcilerStatus& reconciler = bootstrapper.reconcilers["galera"];
  reconciler.observed_at = now.tick;
  reconciler.report = {.reconciler = ReconcilerName("galera"),
                       .state = protocol::ReconcilerState::Refused,
                       .message = "the bootstrap was refused (exit 66): there is no data"};
  const auto ended = end_bootstrap(input());
  ASSERT_TRUE(ended);
  EXPECT_THAT(ended->message, HasSubstr("exit 66"));
}

// A node with a hung Docker daemon reports no position, although its member is serving.
TEST_F(RecoveryPlanTest, RestoredPrimaryEndsRecoveryWithoutAllPositions) {
  begin_without_sw3();
  EXPECT_FALSE(decide_bootstrap(input()).gate.open);
  protocol::GaleraSample& sample = fleet.nodes[1].health->galera;
  sample.answered = true;
  sample.cluster_status = "Primary";
  sample.state = "Synced";
  sample.state_uuid = kUuid;
  const BootstrapDecision choice = decide_bootstrap(input());
  EXPECT_TRUE(choice.gate.open);
  EXPECT_EQ(choice.primary, node(2));
}

TEST_F(RecoveryPlanTest, UnlistedNodeBlocksBootstrapDuringRecovery) {
  begin_without_sw3();
  report_positions(2);
  for (NodeState& member : fleet.nodes) member.health->galera = {};
  ASSERT_TRUE(decide_bootstrap(input()).gate.open);
  state.apply(Put{{{fact::kNotAdopted.of(NodeId("sw4")), true}}});
  EXPECT_THAT(decide_bootstrap(input()).gate.message, HasSubstr("recover --missing sw4"));
}

TEST_F(RecoveryPlanTest, NewIncarnationLiftsFencing) {
  begin_without_sw3();
  EXPECT_TRUE(is_fenced(input(), fleet.nodes[0]));
  EXPECT_TRUE(is_fenced(input(), fleet.nodes[2]));
  state.apply(Put{{{fact::kIncarnation, 2U}}});
  EXPECT_FALSE(is_fenced(input(), fleet.nodes[0]));
  EXPECT_FALSE(is_fenced(input(), fleet.nodes[2]));
}

}  // namespace recovery_plan_test
}  // namespace skep::coordinator
