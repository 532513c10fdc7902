// Tests recovery from an outage of all members, with fake agents and a fake provider.

#include <gmock/gmock.h>

#include <algorithm>

#include "common/reasons/policy.h"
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
namespace recover_test {

using protocol::Stage;
using testing::HasSubstr;

class RecoverTest : public testing::Test {
 protected:
  RecoverTest() {
    harness.up();
    cluster().uuid = harness.agent(1).database.uuid;
  }

  fakes::FakeCluster& cluster() { return harness.cluster; }
  static std::string failure(const View& view) {
    if (!view.error) return "";
    EXPECT_NE(view.error->reason, Reason::None) << view.error->message;
    return view.error->message;
  }

  /// Cuts the power to all nodes and restarts those in `back`. Galera does not recover by itself.
  void power_cycle_all(std::initializer_list<int> back = {1, 2, 3}) {
    cluster().views_saved = false;
    for (const int i : {1, 2, 3}) harness.power_off(i);
    for (const int i : back) harness.start(i);
    harness.advance(Duration(20'000));
  }

  View recover(std::vector<NodeId> missing = {}, std::vector<NodeId> confirmed_off = {}) {
    return harness.run(
        RecoverRequest{.missing = std::move(missing), .assume_off = std::move(confirmed_off)});
  }

  void expect_rejected(const View& view, const std::string& message) {
    EXPECT_THAT(failure(view), HasSubstr(message));
    EXPECT_EQ(harness.ledger().get(fact::kEpoch), 1U);
    EXPECT_TRUE(harness.ledger().intents(IntentKind::Recovery).empty());
    EXPECT_FALSE(view.recovering);
  }

  /// Checks that `nodes` serve the original database beyond `seqno`, with one bootstrap per epoch.
  void expect_serving_from(std::int64_t seqno, std::initializer_list<int> nodes = {1, 2, 3}) {
    for (const auto& [epoch, bootstraps] : cluster().bootstraps)
      EXPECT_EQ(bootstraps, 1) << "epoch " << epoch;
    EXPECT_EQ(cluster().histories, 1);
    for (const int i : nodes) {
      EXPECT_TRUE(harness.agent(i).database.primary) << i;
      EXPECT_EQ(harness.agent(i).database.uuid, cluster().uuid);
      EXPECT_GT(harness.agent(i).database.seqno, seqno);
    }
  }

  BringUp harness;
};

TEST_F(RecoverTest, UpRecoversFromHighestPosition) {
  harness.agent(2).database.seqno += 5;
  const std::int64_t best = harness.agent(2).database.seqno;
  power_cycle_all();
  const View view = harness.up();
  EXPECT_EQ(failure(view), "");
  expect_serving_from(best);
  EXPECT_EQ(cluster().bootstraps.size(), 2U);
  ASSERT_EQ(harness.ledger().intents(IntentKind::Recovery).size(), 1U);
  EXPECT_EQ(harness.ledger().intents(IntentKind::Recovery)[0].state, IntentState::Done);
  EXPECT_EQ(harness.ledger().intents(IntentKind::Bootstrap).back().node, node(2));
}

TEST_F(RecoverTest, NoRecoveryIfPrimaryRestoresItself) {
  cluster().views_saved = true;
  for (const int i : {1, 2, 3}) harness.power_off(i);
  for (const int i : {1, 2, 3}) harness.start(i);
  EXPECT_EQ(failure(harness.up()), "");
  EXPECT_TRUE(harness.ledger().intents(IntentKind::Recovery).empty());
}

// Regression: only sw1 had saved the last view, because its joiner had shut down cleanly.
TEST_F(RecoverTest, DoesNotWaitForUnrestorableView) {
  power_cycle_all();
  const View view = harness.up();
  EXPECT_EQ(failure(view), "");
  EXPECT_LT(view.elapsed, Duration(60'000));
}

TEST_F(RecoverTest, RefusesWhileUnreachableNodeIsNotListedAsMissing) {
  power_cycle_all({1, 2});
  harness.start(3);
  harness.agent(3).drop_messages(1'000'000);
  expect_rejected(recover(), "waiting for all nodes to report: sw3");
}

TEST_F(RecoverTest, ExcludesMissingNodeThatIsPoweredOff) {
  const std::int64_t best = harness.agent(1).database.seqno;
  power_cycle_all({1, 2});
  const View view = recover({node(3)});
  EXPECT_EQ(failure(view), "");
  expect_serving_from(best, {1, 2});
  EXPECT_FALSE(harness.provider.is_running(node(3)));
}

TEST_F(RecoverTest, ExcludedNodeRejoinsIfNotAhead) {
  power_cycle_all({1, 2});
  recover({node(3)});
  harness.start(3);
  EXPECT_EQ(failure(harness.up()), "");
  expect_serving_from(0);
  EXPECT_FALSE(harness.ledger().has(fact::kExcluded.of(NodeId("sw3"))));
}

TEST_F(RecoverTest, ExcludedNodeThatIsAheadNeitherJoinsNorBootstraps) {
  harness.agent(3).database.seqno += 4;
  power_cycle_all({1, 2});
  recover({node(3)});
  harness.start(3);
  const View view = harness.up();
  EXPECT_THAT(failure(view), HasSubstr("may exist only here"));
  EXPECT_FALSE(harness.agent(3).database.primary);
  // The exclusion also survives a teardown.
  harness.down();
  harness.run(UpRequest{}, Duration(400'000));
  EXPECT_NE(harness.ledger().intents(IntentKind::Bootstrap).back().node, node(3));
  EXPECT_FALSE(harness.agent(3).database.primary);
}

// The others now have a higher seqno, but still lack the excluded node's rows.
TEST_F(RecoverTest, SecondExclusionKeepsFirstDivergencePoint) {
  harness.agent(3).database.seqno += 4;
  power_cycle_all({1, 2});
  recover({node(3)});
  const auto exclusion = harness.ledger().get(fact::kExcluded.of(NodeId("sw3")));
  for (const int i : {1, 2}) harness.agent(i).database.seqno += 100;
  for (const int i : {1, 2}) harness.power_off(i);
  for (const int i : {1, 2}) harness.start(i);
  harness.advance(Duration(20'000));
  EXPECT_EQ(failure(recover({node(3)})), "");
  EXPECT_EQ(harness.ledger().get(fact::kExcluded.of(NodeId("sw3"))), exclusion);
  harness.start(3);
  EXPECT_THAT(failure(harness.up()), HasSubstr("may exist only here"));
}

TEST_F(RecoverTest, WipeClearsExclusions) {
  power_cycle_all({1, 2});
  recover({node(3)});
  EXPECT_TRUE(harness.ledger().has(fact::kExcluded.of(NodeId("sw3"))));
  harness.start(3);
  harness.run(DownRequest{.wipe_data = true});
  EXPECT_FALSE(harness.ledger().has(fact::kExcluded.of(NodeId("sw3"))));
  EXPECT_FALSE(harness.ledger().has(fact::kGroupEpoch));
}

// The unlisted node may have commits from just before the power cut.
TEST_F(RecoverTest, UnlistedNodeBlocksBootstrapAfterOutageAndDown) {
  power_cycle_all();
  ASSERT_EQ(failure(harness.down()), "");
  ASSERT_TRUE(harness.ledger().put({{fact::kNotAdopted.of(NodeId("sw4")), true}}));
  EXPECT_THAT(failure(harness.up()), HasSubstr("cannot bootstrap: sw4 may have the newest data"));
}

TEST_F(RecoverTest, UnlistedNodeDoesNotBlockBootstrapAfterCleanDown) {
  ASSERT_EQ(failure(harness.down()), "");
  ASSERT_TRUE(harness.ledger().put({{fact::kNotAdopted.of(NodeId("sw4")), true}}));
  EXPECT_EQ(failure(harness.up()), "");
}

// With a misspelled name, the node that may have the newest rows would not be asked.
TEST_F(RecoverTest, RefusesIfConfigMisspellsANode) {
  power_cycle_all({2});
  ASSERT_TRUE(harness.ledger().put({{fact::kNotAdopted.of(NodeId("sw22")), true}}));
  expect_rejected(recover({node(1), node(3)}), "cannot recover: sw22 may be Primary");
}

TEST_F(RecoverTest, RefusesToExcludeOnlineNode) {
  power_cycle_all();
  expect_rejected(recover({node(3)}), "cannot exclude sw3: it is online");
}

TEST_F(RecoverTest, ExcludingRunningMachineNeedsAssumeOff) {
  power_cycle_all({1, 2});
  harness.start(3);
  harness.agent(3).drop_messages(1'000'000);
  expect_rejected(recover({node(3)}), "--assume-off sw3");
  const View view = recover({node(3)}, {node(3)});
  EXPECT_EQ(failure(view), "");
}

TEST_F(RecoverTest, ExcludingMajorityNeedsProviderConfirmation) {
  power_cycle_all({1});
  for (const int i : {2, 3}) {
    harness.start(i);
    harness.agent(i).drop_messages(1'000'000);
  }
  expect_rejected(recover({node(2), node(3)}, {node(2), node(3)}), "--assume-off is not enough");
}

TEST_F(RecoverTest, AssumeOffSufficesForMajorityWithHostsProvider) {
  Config config = three_nodes();
  config.capabilities.manages_machines = false;
  BringUp other(config);
  other.up();
  other.cluster.views_saved = false;
  for (const int i : {1, 2, 3}) other.power_off(i);
  for (const int i : {1, 2, 3}) other.start(i);
  for (const int i : {2, 3}) other.agent(i).drop_messages(1'000'000);
  RecoverRequest request{.missing = {node(2), node(3)}};
  EXPECT_THAT(failure(other.run(request)), HasSubstr("it is off with --assume-off sw2"));
  request.assume_off = request.missing;
  EXPECT_EQ(failure(other.run(request)), "");
}

// The node's teardown can never finish, so the recovery would wait forever.
TEST_F(RecoverTest, DoesNotWaitForNodeLostDuringDown) {
  harness.power_off(3);
  EXPECT_NE(failure(harness.run(DownRequest{})), "");
  EXPECT_THAT(failure(recover({node(3)}, {node(3)})), HasSubstr("is unfinished. Run `skep up`"));
  EXPECT_EQ(failure(harness.up()), "");
}

// Only the excluded node has data, and it comes back after all.
TEST_F(RecoverTest, ReadmitsNodeThatReturnsBeforeBootstrap) {
  const std::int64_t best = harness.agent(1).database.seqno;
  for (const int i : {2, 3}) {
    harness.agent(i).database.data = protocol::DataState::Empty;
    harness.agent(i).database.uuid = "00000000-0000-0000-0000-000000000000";
    harness.agent(i).database.seqno = -1;
  }
  power_cycle_all({2, 3});
  const View view = recover({node(1)});
  EXPECT_THAT(failure(view), HasSubstr("no node has complete data"));
  EXPECT_TRUE(view.recovering);
  harness.start(1);
  EXPECT_EQ(failure(harness.up()), "");
  expect_serving_from(best);
  EXPECT_FALSE(harness.ledger().has(fact::kExcluded.of(NodeId("sw1"))));
  EXPECT_EQ(harness.ledger().intents(IntentKind::Recovery)[0].state, IntentState::Failed);
}

/// sw3 loses power once the recovery has started GetParam() bootstraps.
class NodeLostInRecoveryTest : public RecoverTest,
                               public testing::WithParamInterface<std::size_t> {};

TEST_P(NodeLostInRecoveryTest, SecondRecoveryCanExcludeIt) {
  const std::int64_t best = harness.agent(1).database.seqno;
  harness.agent(3).database.seqno += 5;
  power_cycle_all();
  harness.on_step = [this](Duration) {
    const bool started = !harness.ledger().intents(IntentKind::Recovery).empty();
    if (started && harness.ledger().intents(IntentKind::Bootstrap).size() == 1 + GetParam())
      harness.power_off(3);
  };
  EXPECT_NE(failure(recover()), "");
  harness.on_step = {};
  ASSERT_EQ(harness.ledger().intents(IntentKind::Recovery).back().state, IntentState::Open);

  EXPECT_EQ(failure(recover({node(3)})), "");
  expect_serving_from(best, {1, 2});
  EXPECT_EQ(harness.ledger().intents(IntentKind::Recovery)[0].state, IntentState::Failed);
  EXPECT_EQ(harness.ledger().intents(IntentKind::Recovery)[1].state, IntentState::Done);
  // The rows that only sw3 has are not discarded automatically.
  harness.start(3);
  EXPECT_THAT(failure(harness.up()), HasSubstr("may exist only here"));
}

INSTANTIATE_TEST_SUITE_P(BeforeAndAfterBootstrap, NodeLostInRecoveryTest, testing::Values(0U, 1U));

// sw2's attempt has given the seqnos above its position a meaning that differs from sw3's.
TEST_F(RecoverTest, SecondRecoveryKeepsAnExclusionThatABootstrapHasFollowed) {
  harness.agent(2).database.seqno += 5;
  harness.agent(3).database.seqno += 50;
  power_cycle_all({1, 2});
  harness.on_step = [this](Duration) {
    if (harness.ledger().intents(IntentKind::Bootstrap).size() == 2) harness.power_off(2);
  };
  EXPECT_NE(failure(recover({node(3)})), "");
  harness.on_step = {};
  ASSERT_EQ(harness.ledger().intents(IntentKind::Bootstrap).back().node, node(2));

  harness.start(3);
  harness.advance(Duration(20'000));
  recover({node(2)});
  EXPECT_EQ(harness.ledger().intents(IntentKind::Bootstrap).back().node, node(1));
  EXPECT_THAT(failure(harness.up()), HasSubstr("may exist only here"));
  EXPECT_FALSE(harness.agent(3).database.primary);
}

// A permit requires the other nodes to serve, but they are excluded.
TEST_F(RecoverTest, FailsIfPermitWaitsForExcludedNodes) {
  power_cycle_all({1});
  ASSERT_EQ(failure(recover({node(2), node(3)})), "");
  harness.agent(1).request_permit("engine");
  // Client writes must not count as progress.
  harness.on_step = [this](Duration) { ++harness.agent(1).database.seqno; };
  EXPECT_THAT(failure(recover({node(2), node(3)})), HasSubstr("needs a permit: restart"));
}

// sw3 cannot recover its position, and the others cannot form a Primary Component without it.
TEST_F(RecoverTest, RestartLoopDoesNotHideRefusedNode) {
  harness.agent(3).refuse("position", "no position can be recovered");
  power_cycle_all();
  harness.on_step = [this](Duration time) {
    // sw2 alternates between failing for 20 s and waiting for 60 s.
    const bool fails = time % Duration(80'000) < Duration(20'000);
    fails ? harness.agent(2).fail("galera") : harness.agent(2).repair("galera");
  };
  const View view = harness.up();
  EXPECT_THAT(failure(view), HasSubstr("no position can be recovered"));
  EXPECT_EQ(view.failed_node, "sw3");
}

// No permit is granted while sw3 is down, and sw3 may be waiting for sw1's Docker daemon.
TEST_F(RecoverTest, ExplainsManualFixForBlockedDockerRestart) {
  harness.agent(1).request_permit("engine");
  harness.agent(3).fail("network");
  harness.agent(3).database.running = harness.agent(3).database.primary = false;
  const View view = harness.up();
  for (const std::string signal : {"TERM", "KILL"}) {
    const std::string step = "skep ssh sw1 -- pkill -" + signal + " -x mariadbd";
    EXPECT_EQ(view.error.value().reason, Reason::MemberBlocksDockerRestart);
    EXPECT_THAT(view.error->explanation.fix, testing::Contains(HasSubstr(step + "  #")));
    EXPECT_THAT(view.nodes.at(0).why.explanation.fix, testing::Contains(HasSubstr(step + "  #")));
  }
}

TEST_F(RecoverTest, RecoversConsulAndSwarmQuorumIfMajorityIsMissing) {
  const std::int64_t best = harness.agent(1).database.seqno;
  power_cycle_all({1});
  EXPECT_EQ(failure(recover({node(2), node(3)})), "");
  expect_serving_from(best, {1});
  EXPECT_EQ(harness.ledger().get(fact::kQuorumRecovery), (QuorumRecoveryRequest{2, NodeId("sw1")}));
  EXPECT_EQ(harness.ledger().get(fact::kConsulRecoveryResult),
            (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Forced}));
  EXPECT_EQ(harness.ledger().get(fact::kSwarmRecoveryResult),
            (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Forced}));
  EXPECT_EQ(cluster().swarms_created, 1);

  for (const int i : {2, 3}) harness.start(i);
  EXPECT_EQ(failure(harness.up()), "");
  expect_serving_from(best);
  for (const int i : {2, 3}) {
    EXPECT_EQ(harness.agent(i).findings("consul").consul.quorum_recovery,
              protocol::QuorumRecovery{});
    EXPECT_EQ(harness.agent(i).findings("swarm").swarm.quorum_recovery,
              (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Rejoined}));
  }
}

TEST_F(RecoverTest, SkipsQuorumRecoveryIfMajorityRemains) {
  power_cycle_all({1, 2});
  EXPECT_EQ(failure(recover({node(3)})), "");
  EXPECT_FALSE(harness.ledger().has(fact::kQuorumRecovery));
  EXPECT_EQ(harness.agent(1).findings("consul").consul.quorum_recovery, protocol::QuorumRecovery{});
}

// sw5 has not been promoted yet and two nodes are excluded, which leaves two of four managers.
TEST(QuorumRecoveryTest, StartsLateIfAServerIsStillAWorker) {
  Config config;
  for (int i = 1; i <= 5; ++i) config.nodes.push_back({.name = node(i)});
  Fleet fleet = make_fleet(config, Tick{});
  for (const int i : {2, 4, 5}) {
    NodeState& member = *fleet.find(node(i));
    member.phase = Phase::Online;
    member.health = protocol::Health{.swarm_role = i == 5 ? protocol::SwarmRole::Worker
                                                          : protocol::SwarmRole::Manager};
    member.reconcilers["swarm"].waiting_since = Tick{};
  }
  const Request request;
  ClusterState state;
  const auto survivor = [&](Duration waited) {
    const PolicyInput input{config, request, state, fleet, {.tick = Tick{} + waited}};
    const auto decision = plan_late_quorum_recovery(input, {node(1), node(3)}, 2);
    if (!decision) return std::optional<QuorumRecoveryRequest>();
    return Facts(std::get<Put>(decision->entries.at(0)).facts).find(fact::kQuorumRecovery);
  };
  EXPECT_EQ(survivor(kPrimaryRestoreTimeout), (QuorumRecoveryRequest{2, node(2)}));
  EXPECT_EQ(survivor(kPrimaryRestoreTimeout / 2), std::nullopt)
      << "Docker may report this briefly after starting";

  state.apply(Put{{{fact::kQuorumRecovery, QuorumRecoveryRequest{2, NodeId("sw2")}}}});
  EXPECT_EQ(survivor(kPrimaryRestoreTimeout), std::nullopt) << "once";
  state.facts = {};

  fleet.find(node(4))->reconcilers["swarm"].waiting_since.reset();
  EXPECT_EQ(survivor(kPrimaryRestoreTimeout), std::nullopt) << "one of them has a leader";
  fleet.find(node(4))->reconcilers["swarm"].waiting_since = Tick{};

  fleet.find(node(5))->health->swarm_role = protocol::SwarmRole::Manager;
  EXPECT_EQ(survivor(kPrimaryRestoreTimeout), std::nullopt)
      << "three of five managers can elect a leader";
}

// Otherwise, the managers that it removed would wait for a leader forever.
TEST(QuorumRecoveryTest, RecordsResultOfSupersededRequest) {
  const Config config = three_nodes();
  Fleet fleet = make_fleet(config, Tick{});
  const Request request;
  ClusterState state;
  const PolicyInput input{config, request, state, fleet, {}};
  state.apply(Put{quorum_recovery_facts(input, {node(2), node(3)}, 2)});
  state.apply(Put{quorum_recovery_facts(input, {node(1), node(3)}, 3)});
  state.apply(Put{quorum_recovery_facts(input, {node(1), node(2)}, 4)});
  EXPECT_FALSE(end_quorum_recovery(input));

  fleet.find(node(1))->reconcilers["swarm"].report.findings.swarm.quorum_recovery = {
      2, protocol::QuorumRecoveryState::Forced};
  const auto recorded = end_quorum_recovery(input);
  ASSERT_TRUE(recorded);
  state.apply(recorded->entries.at(0));
  EXPECT_EQ(quorum_recovery_spec(state, node(2), protocol::RaftGroup::Swarm),
            (protocol::QuorumRecoverySpec{2, true}));
  EXPECT_FALSE(end_quorum_recovery(input)) << "once";
}

TEST_F(RecoverTest, NoSwarmRejoinIfOriginalMajorityReturned) {
  ClusterState state;
  state.facts.apply({{fact::kQuorumRecovery, QuorumRecoveryRequest{7, NodeId("sw1")}},
                     {fact::kConsulRecoveryResult,
                      protocol::QuorumRecovery{7, protocol::QuorumRecoveryState::Forced}},
                     {fact::kSwarmRecoveryResult,
                      protocol::QuorumRecovery{7, protocol::QuorumRecoveryState::LeaderPresent}}});
  for (const auto layer : {protocol::RaftGroup::Consul, protocol::RaftGroup::Swarm}) {
    EXPECT_EQ(quorum_recovery_spec(state, node(1), layer).number, 7U);
    EXPECT_FALSE(quorum_recovery_spec(state, node(1), layer).rejoin);
    EXPECT_EQ(quorum_recovery_spec(state, node(2), layer).number, 0U);
  }
  // An earlier recovery forced a new swarm, and sw2 has not been online since.
  state.apply(Put{{{fact::kSwarmForcedEpoch, 5U}}});
  EXPECT_EQ(quorum_recovery_spec(state, node(2), protocol::RaftGroup::Swarm),
            (protocol::QuorumRecoverySpec{5, true}));
  EXPECT_EQ(quorum_recovery_spec(state, node(2), protocol::RaftGroup::Consul).number, 0U);
}

TEST_F(RecoverTest, RefusesIfPrimaryExists) {
  expect_rejected(recover(), "is Primary");
}

// Regression: this hung, because no recovery starts before an incarnation's first bootstrap.
TEST_F(RecoverTest, RefersCleanlyStoppedClusterToUp) {
  harness.run(DownRequest{});
  harness.run(UpRequest{.until = Stage::Prepared});
  harness.power_off(1);
  EXPECT_THAT(failure(recover({node(1)})),
              HasSubstr("was shut down cleanly and needs no recovery"));
  EXPECT_TRUE(harness.ledger().intents(IntentKind::Recovery).empty());
}

TEST_F(RecoverTest, UpOnlySuggestsRecoverIfRecoveryIsManual) {
  Config config = three_nodes();
  config.recover = RecoveryMode::Manual;
  BringUp other(config);
  other.up();
  other.cluster.views_saved = false;
  for (const int i : {1, 2, 3}) other.power_off(i);
  const View view = other.up();
  EXPECT_THAT(failure(view), HasSubstr("skep recover"));
  EXPECT_TRUE(other.ledger().intents(IntentKind::Recovery).empty());
  EXPECT_EQ(failure(other.run(RecoverRequest{})), "");
}

TEST_F(RecoverTest, QuorumRecoveryConvergesAfterCrashAtAnyWrite) {
  for (std::uint64_t write = 1;; ++write) {
    BringUp other;
    other.up();
    other.cluster.views_saved = false;
    for (const int i : {1, 2, 3}) other.power_off(i);
    other.start(1);
    other.advance(Duration(20'000));
    other.crash_after_write(write);
    const View view = other.run(RecoverRequest{.missing = {node(2), node(3)}});
    EXPECT_EQ(failure(view), "") << "crash at write " << write;
    EXPECT_EQ(other.ledger().get(fact::kSwarmRecoveryResult),
              (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Forced}));
    EXPECT_EQ(other.cluster.histories, 1);
    if (other.restarts() == 0) break;
    ASSERT_LT(write, 100U);
  }
}

TEST_F(RecoverTest, ConvergesAfterCrashAtAnyWrite) {
  for (std::uint64_t write = 1;; ++write) {
    BringUp other;
    other.up();
    other.cluster.views_saved = false;
    for (const int i : {1, 2, 3}) other.power_off(i);
    for (const int i : {1, 2, 3}) other.start(i);
    other.advance(Duration(20'000));
    other.crash_after_write(write);
    EXPECT_EQ(failure(other.run(RecoverRequest{})), "") << "crash at write " << write;
    for (const auto& [epoch, bootstraps] : other.cluster.bootstraps) {
      EXPECT_EQ(bootstraps, 1) << "epoch " << epoch << ", crash at write " << write;
    }
    EXPECT_EQ(other.cluster.histories, 1);
    if (other.restarts() == 0) break;
    ASSERT_LT(write, 100U);
  }
}

}  // namespace recover_test
}  // namespace skep::coordinator
