// Tests how the core accepts specs, schedules reconcilers and reports.

#include "agent/core/core.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcile/reconcile_loop.h"
#include "common/reasons/agent.h"
#include "common/reasons/storage.h"
#include "protocol/encoding/codec.h"
#include "protocol/encoding/state_file.h"
#include "tests/unit/agent/core/scripted_node.h"

namespace skep::agent {
namespace core_test {

using namespace std::chrono_literals;
using protocol::Assign;
using protocol::Hello;
using protocol::ReconcilerState;
using protocol::Refusal;
using protocol::Report;
using protocol::Stage;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class CoreTest : public testing::Test {
 protected:
  ScriptedNode node;

  void SetUp() override { node.start(); }

  void connect_and_assign(Stage until) {
    node.connect();
    node.assign(node.make_assign(1, until));
  }
  void make_all_ready() {
    for (const auto& reconciler : node.reconcilers) node.states[reconciler.name] = "ready";
  }
};

TEST_F(CoreTest, SendsHelloWithPersistentStateOnEveryConnection) {
  node.connect();
  const auto hello = node.all<Hello>().at(0);
  EXPECT_EQ(hello.node, NodeId("sw1"));
  EXPECT_EQ(hello.boot_id, "boot-1");
  EXPECT_TRUE(hello.persistent_state.cluster.empty());

  node.assign(node.make_assign(1, Stage::Enrolled));
  node.on(Disconnected{});
  node.connect();
  EXPECT_EQ(node.all<Hello>().at(1).persistent_state.cluster, ClusterId("c1"));
}

TEST_F(CoreTest, AnIndependentReconcilerNeitherBlocksNorWaitsForTheCluster) {
  node.reconcilers = {{.name = "engine"},
                      {.name = "consul", .stage = Stage::Quorate},
                      {.name = "proxy", .stage = Stage::Serving, .independent = true},
                      {.name = "settings", .stage = Stage::Serving}};
  node.states = {{"engine", "waiting"}, {"consul", "waiting"}, {"proxy", "broken"}};
  connect_and_assign(Stage::Serving);
  EXPECT_EQ(node.count("make proxy"), 0U);
  node.states["engine"] = "ready";
  node.advance(10s);
  EXPECT_EQ(node.last("proxy").state, ReconcilerState::Failed);
  node.states["consul"] = "ready";
  node.advance(10s);
  EXPECT_EQ(node.last("settings").state, ReconcilerState::Ready);
}

TEST_F(CoreTest, AToleratedFailureIsReportedAndRetriedButBlocksNothing) {
  node.reconcilers = {{.name = "firewall", .only_warns = true}, {.name = "engine"}};
  node.states = {{"firewall", "broken"}};
  connect_and_assign(Stage::Prepared);
  node.advance(10s);
  EXPECT_EQ(node.last("engine").state, ReconcilerState::Ready);
  EXPECT_EQ(node.last("firewall").state, ReconcilerState::Ready);
  EXPECT_EQ(node.last("firewall").reason, Reason::ChangeFailed);
  node.states["firewall"] = "missing";
  node.advance(5min);
  EXPECT_EQ(node.last("firewall").reason, Reason::None);
}

TEST_F(CoreTest, RepeatsHelloUntilAnsweredUpToALimit) {
  node.connect();
  node.advance(Duration(3'000));
  EXPECT_EQ(node.all<Hello>().size(), 3U) << "the first two were lost";
  node.assign(node.make_assign(1, Stage::Enrolled));
  node.advance(Duration(60'000));
  EXPECT_EQ(node.all<Hello>().size(), 3U);

  node.on(Disconnected{});
  node.sent.clear();
  node.connect();
  node.advance(Duration(60'000));
  EXPECT_EQ(node.all<Hello>().size(), 5U) << "an observer never answers";
}

TEST_F(CoreTest, DoesNothingWithoutASpec) {
  node.connect();
  node.advance(60s);
  EXPECT_THAT(node.executed, IsEmpty());
  EXPECT_EQ(node.status, "waiting for a spec");
}

TEST_F(CoreTest, StoresStateAndSpecBeforeActing) {
  connect_and_assign(Stage::Prepared);
  ASSERT_GE(node.executed.size(), 3U);
  EXPECT_EQ(node.executed[0], "store state");
  EXPECT_EQ(node.executed[1], "store spec");
  EXPECT_EQ(node.executed[2], "probe packages");
  EXPECT_EQ(protocol::decode_state(node.files["state"])->instance, InstanceId("i-1"));
  EXPECT_EQ(*protocol::decode_node_spec(node.files["spec"]),
            node.make_assign(1, Stage::Prepared).spec);
}

TEST_F(CoreTest, ReportsNothingUntilTheSpecIsStored) {
  node.connect();
  node.held = "spec";
  node.assign(node.make_assign(1, Stage::Prepared));
  EXPECT_THAT(node.all<Report>(), IsEmpty());
  node.release();
  EXPECT_EQ(node.last("position").state, ReconcilerState::Ready);
}

TEST_F(CoreTest, RefusesASpecThatCannotBeStored) {
  node.disk_full = true;
  connect_and_assign(Stage::Prepared);
  EXPECT_THAT(node.all<Refusal>().at(0).message, HasSubstr("no space left"));
  EXPECT_EQ(node.probes, 0U);
  EXPECT_TRUE(node.core().persistent_state().cluster.empty());

  node.disk_full = false;
  node.assign(node.make_assign(1, Stage::Prepared));
  EXPECT_EQ(node.last("position").state, ReconcilerState::Ready);
}

TEST_F(CoreTest, ReportsAGenerationOnlyOnceItIsStored) {
  node.connect();
  node.assign(node.make_assign(1, Stage::Prepared));
  node.held = "spec";
  node.assign(node.make_assign(2, Stage::Quorate));
  node.advance(2s);
  EXPECT_EQ(node.core().persistent_state().generation, 2U);
  EXPECT_EQ(node.all<protocol::Health>().back().generation, 1U);
  node.release();
  node.advance(2s);
  EXPECT_EQ(node.all<protocol::Health>().back().generation, 2U);
  EXPECT_EQ(node.last("consul").generation, 2U);
}

TEST_F(CoreTest, ReportsGenerationZeroAfterRestartUntilAssigned) {
  node.connect();
  node.assign(node.make_assign(1, Stage::Prepared));
  node.restart();
  node.connect();
  EXPECT_EQ(node.all<protocol::Health>().back().generation, 0U);
  EXPECT_EQ(node.last("packages").generation, 0U);
  node.assign(node.make_assign(1, Stage::Prepared));
  node.advance(2s);
  EXPECT_EQ(node.all<protocol::Health>().back().generation, 1U);
  EXPECT_EQ(node.last("packages").generation, 1U);
}

TEST_F(CoreTest, RunsReconcilersInOrderUpToTheGate) {
  connect_and_assign(Stage::Quorate);
  EXPECT_THAT(node.count("make packages") + node.count("make consul"), 2U);
  EXPECT_EQ(node.count("probe swarm"), 0U);
  EXPECT_EQ(node.last("consul").state, ReconcilerState::Ready);
  EXPECT_THAT(node.last("consul").changes, ElementsAre("make consul"));
  EXPECT_EQ(node.last("consul").observations, 2U);

  node.assign(node.make_assign(2, Stage::Networked));
  EXPECT_EQ(node.count("probe packages"), 2U) << "opening a gate reruns nothing";
  EXPECT_EQ(node.last("network").state, ReconcilerState::Ready);
  EXPECT_EQ(node.last("packages").generation, 2U);
}

TEST_F(CoreTest, ReportsEveryStateTransition) {
  connect_and_assign(Stage::Prepared);
  std::vector<ReconcilerState> states;
  for (const auto& report : node.all<Report>()) {
    if (report.reconciler.value == "engine") states.push_back(report.state);
  }
  EXPECT_THAT(states, ElementsAre(ReconcilerState::Pending, ReconcilerState::Working,
                                  ReconcilerState::Working, ReconcilerState::Ready));
}

TEST_F(CoreTest, WaitingReconcilerBlocksLaterOnes) {
  node.states["engine"] = "waiting";
  connect_and_assign(Stage::Prepared);
  EXPECT_EQ(node.last("engine").state, ReconcilerState::Waiting);
  EXPECT_EQ(node.last("engine").message, "waiting for Consul");
  EXPECT_EQ(node.count("probe position"), 0U);
  const auto before = node.count("probe packages");

  node.advance(10s);
  EXPECT_GE(node.count("probe engine"), 9U);
  EXPECT_EQ(node.count("probe packages"), before);

  node.states["engine"] = "ready";
  node.advance(1s);
  EXPECT_EQ(node.last("position").state, ReconcilerState::Ready);
}

TEST_F(CoreTest, TakesTheTimeoutActionOfAWait) {
  node.states["engine"] = "timing out";
  connect_and_assign(Stage::Prepared);
  node.advance(19s);
  EXPECT_EQ(node.count("make engine"), 0U);
  node.advance(2s);
  EXPECT_EQ(node.count("make engine"), 1U);
  // The change did not help, so the timeout starts again.
  node.advance(18s);
  EXPECT_EQ(node.count("make engine"), 1U);
  node.advance(4s);
  EXPECT_EQ(node.count("make engine"), 2U);
}

TEST_F(CoreTest, NewMessageDoesNotRestartTheTimeoutOfAWait) {
  node.states["engine"] = "timing out";
  connect_and_assign(Stage::Prepared);
  node.advance(15s);
  node.states["engine"] = "timing out, reworded";
  node.advance(6s);
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(CoreTest, ProgressRestartsTheTimeoutOfAWait) {
  node.states["engine"] = "timing out";
  connect_and_assign(Stage::Prepared);
  node.advance(15s);
  node.states["engine"] = "timing out, advanced";
  node.advance(19s);
  EXPECT_EQ(node.count("make engine"), 0U);
  node.advance(3s);
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(CoreTest, ExponentialTimeoutDoublesAndResetsWhenReady) {
  node.states["engine"] = "backing off";
  connect_and_assign(Stage::Prepared);
  node.advance(135s);
  EXPECT_EQ(node.count("make engine"), 2U) << "after 20 s, and 40 more";
  node.advance(15s);
  EXPECT_EQ(node.count("make engine"), 3U);

  node.states["engine"] = "ready";
  node.advance(2s);
  node.states["engine"] = "backing off";
  node.advance(kResyncInterval + 25s);
  EXPECT_EQ(node.count("make engine"), 4U);
}

TEST_F(CoreTest, RateLimitsUnchangedReports) {
  node.states["engine"] = "waiting";
  connect_and_assign(Stage::Prepared);
  node.sent.clear();
  node.advance(60s);
  EXPECT_LE(node.all<Report>().size(), 7U);
  EXPECT_GE(node.all<Report>().size(), 5U) << "repeated to refresh the age";
}

TEST_F(CoreTest, RetriesFailuresWithBackoff) {
  node.states["engine"] = "broken";
  connect_and_assign(Stage::Prepared);
  EXPECT_EQ(node.last("engine").state, ReconcilerState::Failed);
  EXPECT_THAT(node.last("engine").message,
              HasSubstr("make engine: exit status 1: it broke (attempt 1, retrying in 0."));
  node.advance(10min);
  const auto tries = node.count("make engine");
  EXPECT_GT(tries, 20U);
  EXPECT_LT(tries, 60U);
  EXPECT_EQ(node.count("probe position"), 0U);

  node.states["engine"] = "missing";
  node.advance(30s);
  EXPECT_EQ(node.last("engine").state, ReconcilerState::Ready);
}

TEST_F(CoreTest, RetriesARefusalOnlyOnRequest) {
  node.states["engine"] = "refused";
  connect_and_assign(Stage::Prepared);
  EXPECT_EQ(node.last("engine").state, ReconcilerState::Refused);
  EXPECT_EQ(node.last("engine").message, "the device is not empty");
  EXPECT_EQ(node.last("engine").reason, Reason::DeviceNotEmpty);
  EXPECT_THAT(node.last("engine").explanation.fix, testing::ElementsAre("erase it"));
  node.advance(1h);
  EXPECT_EQ(node.count("probe engine"), 1U);

  node.states["engine"] = "ready";
  Assign again = node.make_assign(1, Stage::Prepared);
  node.assign(again);
  EXPECT_EQ(node.count("probe engine"), 1U);
  again.reconcile_now = true;
  node.assign(again);
  EXPECT_EQ(node.last("engine").state, ReconcilerState::Ready);
  EXPECT_EQ(node.last("engine").reason, Reason::None);
  EXPECT_EQ(node.last("engine").explanation, Explanation{});
}

TEST_F(CoreTest, ReportsFailedVerification) {
  node.states["engine"] = "unverified";
  connect_and_assign(Stage::Prepared);
  EXPECT_EQ(node.last("engine").state, ReconcilerState::Failed);
  EXPECT_THAT(node.last("engine").message, HasSubstr("verification failed"));
}

TEST_F(CoreTest, ReconcileNowRunsAllReconcilers) {
  make_all_ready();
  connect_and_assign(Stage::Serving);
  node.advance(1s);
  const auto before = node.probes;
  node.sent.clear();
  Assign again = node.make_assign(1, Stage::Serving);
  again.reconcile_now = true;
  node.assign(again);
  EXPECT_EQ(node.probes - before, 2 * node.reconcilers.size())
      << "one probe and one verification each";
  EXPECT_EQ(node.last("galera").age, 0ms);
  EXPECT_EQ(node.count("store spec"), 1U) << "the same spec is not stored twice";
}

TEST_F(CoreTest, PeriodicResyncRepairsDrift) {
  connect_and_assign(Stage::Prepared);
  node.states["packages"] = "missing";
  node.advance(4min);
  EXPECT_EQ(node.count("make packages"), 1U);
  node.advance(2min);
  EXPECT_EQ(node.count("make packages"), 2U);
}

TEST_F(CoreTest, EventsTriggerTheirReconcilerImmediately) {
  node.reconcilers.insert(node.reconcilers.begin(), {"resolv", Stage::Prepared});
  connect_and_assign(Stage::Quorate);
  node.states["resolv"] = "missing";
  node.on(FileEvent{"/etc/resolv.conf"});
  EXPECT_EQ(node.count("make resolv"), 2U);

  node.states["consul"] = "missing";
  node.on(ContainerEvent{"consul", "die"});
  EXPECT_EQ(node.count("make consul"), 2U);

  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "failed"});
  EXPECT_EQ(node.count("make engine"), 2U);
}

// Regression: Docker was killed while stopping the member, and recovery then waited five minutes.
TEST_F(CoreTest, RecoversPositionOfStoppedMemberWhenDockerReturns) {
  make_all_ready();
  node.connect();
  Assign stopped = node.make_assign(1, Stage::Serving);
  stopped.spec.galera.stopped = true;
  node.assign(stopped);
  node.states["position"] = "missing";

  node.on(UnitEvent{"docker.service", "active"});

  EXPECT_EQ(node.count("make position"), 1U);
}

TEST_F(CoreTest, UnitEventsTriggerMountAndTimeReconcilers) {
  node.reconcilers.insert(node.reconcilers.begin(), {"mount", Stage::Prepared});
  node.reconcilers.insert(node.reconcilers.begin(), {"time", Stage::Prepared});
  node.reconcilers.insert(node.reconcilers.begin(), {"firewall", Stage::Prepared});
  node.reconcilers.insert(node.reconcilers.begin(), {"backup", Stage::Prepared});
  connect_and_assign(Stage::Quorate);
  node.states["mount"] = "missing";
  node.on(UnitEvent{"unrelated.mount", "inactive"});
  EXPECT_EQ(node.count("make mount"), 1U);
  node.on(UnitEvent{"opt-mysql.mount", "inactive"});
  EXPECT_EQ(node.count("make mount"), 2U);

  for (const std::string& unit : watched_units()) {
    const bool filters = unit == "firewalld.service" || unit == "nftables.service";
    const std::string owner = unit == "skep-backup.service" ? "backup"
                              : filters                     ? "firewall"
                                                            : "time";
    const auto created = node.count("make " + owner);
    node.states[owner] = "missing";
    node.on(UnitEvent{unit, "inactive"});
    EXPECT_EQ(node.count("make " + owner), created + 1) << unit;
  }
  EXPECT_THAT(watched_units(), testing::Not(testing::Contains("docker.service")))
      << "Docker is watched through its socket";
}

TEST_F(CoreTest, RestartsACrashLoopingContainerWithBackoff) {
  connect_and_assign(Stage::Quorate);
  for (int second = 0; second < 600; ++second) {
    node.states["consul"] = "flapping";
    node.on(ContainerEvent{"consul", "die"});
    node.advance(1s);
  }
  EXPECT_GT(node.count("make consul"), 15U);
  EXPECT_LT(node.count("make consul"), 60U);
  EXPECT_THAT(node.last("consul").message, HasSubstr("attempts, retrying in"));
  EXPECT_EQ(node.last("consul").state, ReconcilerState::Failed);
}

TEST_F(CoreTest, StartsNoEffectWhileANewSpecIsBeingStored) {
  node.states["engine"] = "waiting";
  connect_and_assign(Stage::Prepared);
  node.held = "spec";
  Assign next = node.make_assign(2, Stage::Prepared);
  next.spec.galera.epoch = 1;
  node.assign(next);
  node.states["engine"] = "missing";
  const auto probes = node.probes;
  node.advance(10s);
  EXPECT_EQ(node.probes, probes);
  node.release();
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(CoreTest, LetsARunningToolFinishWhenTheSpecChanges) {
  node.held = "engine";
  connect_and_assign(Stage::Prepared);
  Assign next = node.make_assign(2, Stage::Prepared);
  next.spec.engine.labels = {"dc=tor01"};
  node.assign(next);
  EXPECT_EQ(node.count("probe engine"), 1U);
  node.release();
  EXPECT_EQ(node.count("make engine"), 1U);
  EXPECT_EQ(node.last("engine").state, ReconcilerState::Ready);
  EXPECT_EQ(node.contexts.back().spec.engine.labels.size(), 1U);
}

TEST_F(CoreTest, KeepsOnlyTheNewestQueuedSpec) {
  node.connect();
  node.held = "state";
  node.assign(node.make_assign(1, Stage::Prepared));
  node.assign(node.make_assign(2, Stage::Prepared));
  node.assign(node.make_assign(3, Stage::Prepared));
  node.release();
  EXPECT_EQ(node.core().persistent_state().generation, 3U);
  EXPECT_EQ(node.count("store spec"), 2U);
}

TEST_F(CoreTest, ReportsToolOutputOnceASecond) {
  node.held = "packages";
  connect_and_assign(Stage::Prepared);
  for (EffectId id = 1; id < 10; ++id) node.on(EffectProgress{id, "unpacking docker.io"});
  EXPECT_EQ(node.last("packages").message, "make packages");
  node.advance(2s);
  for (EffectId id = 1; id < 10; ++id) node.on(EffectProgress{id, "unpacking docker.io"});
  EXPECT_EQ(node.last("packages").message, "make packages: unpacking docker.io");
}

TEST_F(CoreTest, FollowsStoredSpecAfterRestartWithoutCoordinator) {
  connect_and_assign(Stage::Prepared);
  node.states["engine"] = "missing";
  node.restart();
  EXPECT_EQ(node.states["engine"], "ready");
  EXPECT_FALSE(node.contexts.back().assigned)
      << "no bootstrap before the coordinator confirms the spec";
  EXPECT_EQ(node.contexts.back().persistent_state.instance, InstanceId("i-1"));

  node.connect();
  node.assign(node.make_assign(1, Stage::Prepared));
  node.advance(6min);
  EXPECT_TRUE(node.contexts.back().assigned);
}

TEST_F(CoreTest, SendsQueuedAndCurrentReportsAfterHello) {
  connect_and_assign(Stage::Quorate);
  node.on(Disconnected{});
  node.sent.clear();
  node.states["consul"] = "missing";
  node.on(ContainerEvent{"consul", "destroy"});
  EXPECT_THAT(node.sent, IsEmpty());

  node.connect();
  EXPECT_TRUE(std::holds_alternative<Hello>(node.sent[0]));
  const auto reports = node.all<Report>();
  EXPECT_EQ(reports.front().reconciler.value, "consul") << "queued reports come first";
  EXPECT_EQ(reports.back().reconciler.value, "consul");
  EXPECT_EQ(reports.size(), 2U + 4U);
}

TEST_F(CoreTest, TearsDownInReverseOrder) {
  make_all_ready();
  connect_and_assign(Stage::Serving);
  Assign down = node.make_assign(2, Stage::Serving);
  down.spec.down = true;
  node.states["galera"] = "missing";
  node.states["consul"] = "missing";
  node.executed.clear();
  node.assign(down);
  EXPECT_LT(std::find(node.executed.begin(), node.executed.end(), "make galera"),
            std::find(node.executed.begin(), node.executed.end(), "make consul"));
  EXPECT_EQ(node.count("probe packages"), 0U);
  EXPECT_EQ(node.last("consul").state, ReconcilerState::Ready);

  node.assign(node.make_assign(3, Stage::Serving));
  EXPECT_GE(node.count("probe packages"), 1U) << "bring-up starts from the beginning";
}

TEST_F(CoreTest, EarlierTeardownDoesNotCompleteAPurge) {
  node.teardown_reconcilers.push_back({"engine", Stage::Prepared});
  make_all_ready();
  node.states["engine"] = "ready";
  node.connect();
  Assign down = node.make_assign(1, Stage::Serving);
  down.spec.down = true;
  node.assign(down);
  ASSERT_EQ(node.last("engine").state, ReconcilerState::Ready);
  ASSERT_EQ(node.last("engine").generation, 1U);

  down.generation = 2;
  down.spec.purge = true;
  node.sent.clear();
  node.assign(down);
  const auto reports = node.all<Report>();
  const auto first = std::ranges::find(reports, "engine",
                                       [](const Report& entry) { return entry.reconciler.value; });
  ASSERT_NE(first, reports.end());
  EXPECT_EQ(first->generation, 0U) << "not yet checked for this generation";
  EXPECT_EQ(node.last("engine").generation, 2U) << "an unchanged result is reported at once";
}

// Fencing.

TEST_F(CoreTest, RefusesALowerTermAndAnotherLedger) {
  Assign first = node.make_assign(5, Stage::Prepared);
  first.term = 3;
  node.connect();
  node.assign(first);
  const auto refused = [&](const Assign& assign) {
    const auto before = node.all<Refusal>().size();
    node.assign(assign);
    EXPECT_EQ(node.all<Refusal>().size(), before + 1);
    return node.all<Refusal>().back().reason;
  };

  Assign lower = first;
  lower.term = 2;
  EXPECT_EQ(refused(lower), Reason::StaleTerm);
  Assign other = first;
  other.instance = InstanceId("i-2");
  EXPECT_EQ(refused(other), Reason::TermConflict);
  Assign foreign = first;
  foreign.spec.cluster = ClusterId("c2");
  foreign.term = 9;
  EXPECT_EQ(refused(foreign), Reason::WrongCluster);
  Assign older = first;
  older.generation = 4;
  EXPECT_EQ(refused(older), Reason::StaleGeneration);
  Assign stray = first;
  stray.spec.node = NodeId("sw2");
  EXPECT_EQ(refused(stray), Reason::WrongNode);
  Assign peerless = first;
  peerless.spec.peers.clear();
  EXPECT_EQ(refused(peerless), Reason::WrongNode);
  EXPECT_EQ(node.core().persistent_state().generation, 5U);

  Assign higher = first;
  higher.term = 4;
  higher.instance = InstanceId("i-9");
  higher.generation = 1;
  node.assign(higher);
  EXPECT_EQ(node.core().persistent_state().instance, InstanceId("i-9"));
}

TEST_F(CoreTest, FollowsItsStoredSpecWithoutATermIfItsStateIsLost) {
  Assign assign = node.make_assign(1, Stage::Prepared);
  assign.spec.galera.epoch = 4;
  node.connect();
  node.assign(assign);
  for (const bool missing : {false, true}) {
    node.files["state"] = "{";
    if (missing) node.files.erase("state");
    node.contexts.clear();
    node.restart();
    node.connect();
    EXPECT_EQ(node.files["state.aside"], "{");
    ASSERT_TRUE(protocol::decode_state(node.files["state"])->has_lost_term());
    EXPECT_EQ(node.core().persistent_state().epoch, 4U);

    assign.confirms_term = false;
    node.assign(assign);
    EXPECT_EQ(node.all<Refusal>().back().reason, Reason::AgentStateUnreadable);
    ASSERT_FALSE(node.contexts.empty());
    EXPECT_FALSE(node.contexts.back().assigned) << "so it neither bootstraps nor runs a task";

    assign.confirms_term = true;
    node.assign(assign);
    EXPECT_EQ(node.core().persistent_state().term, assign.term);
  }
}

TEST_F(CoreTest, DoesNotResumeATeardownIfItsStateIsLost) {
  Assign assign = node.make_assign(1, Stage::Prepared);
  assign.spec.down = true;
  node.connect();
  node.assign(assign);
  node.files["state"] = "{";
  node.contexts.clear();
  node.restart();
  node.restart();
  EXPECT_THAT(node.contexts, IsEmpty());
}

TEST_F(CoreTest, RefusesAllSpecsIfTheStateFileIsUnreadableAndNoSpecIsStored) {
  node.files["state"] = "{\"cluster\": \"c1";
  node.restart();
  node.connect();
  node.assign(node.make_assign(1, Stage::Prepared));
  EXPECT_EQ(node.all<Refusal>().back().reason, Reason::AgentStateUnreadable);
  EXPECT_EQ(node.files["state"], "{\"cluster\": \"c1") << "the file is left for inspection";
}

TEST_F(CoreTest, NeverLowersThePromisedEpoch) {
  node.connect();
  Assign assign = node.make_assign(1, Stage::Prepared);
  assign.spec.galera.epoch = 4;
  node.assign(assign);
  EXPECT_EQ(protocol::decode_state(node.files["state"])->epoch, 4U);
  EXPECT_EQ(node.contexts.back().persistent_state.epoch, 4U);

  assign.generation = 2;
  assign.spec.galera.epoch = 3;
  node.assign(assign);
  EXPECT_EQ(node.core().persistent_state().epoch, 4U);
}

TEST_F(CoreTest, ReportOnlyDriftIsNotRepairedAndNodeStaysReady) {
  auto assign = node.make_assign(1, Stage::Prepared);
  assign.spec.report_drift = true;
  node.connect();
  node.assign(assign);
  node.advance(1s);
  const std::string reconciler = node.reconcilers.front().name;
  ASSERT_EQ(node.last(reconciler).state, ReconcilerState::Ready);

  node.states[reconciler] = "missing";
  node.executed.clear();
  node.advance(6min);

  EXPECT_EQ(node.count("make " + reconciler), 0U);
  EXPECT_EQ(node.last(reconciler).state, ReconcilerState::Ready);
  EXPECT_THAT(node.all<protocol::Health>().back().drift,
              testing::ElementsAre(reconciler + ": make " + reconciler));

  assign.generation = 2;
  assign.spec.report_drift = false;
  node.assign(assign);
  node.advance(1s);
  EXPECT_EQ(node.count("make " + reconciler), 1U);
  EXPECT_TRUE(node.all<protocol::Health>().back().drift.empty());
}

TEST_F(CoreTest, RepairsACrashEvenIfDriftIsOnlyReported) {
  auto assign = node.make_assign(1, Stage::Prepared);
  assign.spec.report_drift = true;
  node.connect();
  node.assign(assign);
  node.advance(1s);
  const std::string reconciler = node.reconcilers.front().name;
  node.states[reconciler] = "died";
  node.executed.clear();
  node.advance(6min);
  EXPECT_EQ(node.count("make " + reconciler), 1U);
}

TEST_F(CoreTest, PausedNodeIsNotChangedEvenAfterRestart) {
  auto assign = node.make_assign(1, Stage::Prepared);
  node.connect();
  node.assign(assign);
  node.advance(1s);
  const std::string reconciler = node.reconcilers.front().name;
  ASSERT_EQ(node.last(reconciler).state, ReconcilerState::Ready);

  assign.generation = 2;
  assign.spec.paused = true;
  node.assign(assign);
  node.states[reconciler] = "missing";
  node.executed.clear();
  node.advance(12min);
  EXPECT_EQ(node.count("make " + reconciler), 0U);
  EXPECT_EQ(node.last(reconciler).state, ReconcilerState::Waiting);
  EXPECT_EQ(node.last(reconciler).message,
            "the node is paused; pending change: make " + reconciler);
  EXPECT_NE(node.last(reconciler).reason, Reason::PermitRequired);

  node.restart();
  node.connect();
  node.advance(12min);
  EXPECT_EQ(node.count("make " + reconciler), 0U);

  assign.generation = 3;
  assign.spec.paused = false;
  node.assign(assign);
  node.advance(1s);
  EXPECT_EQ(node.count("make " + reconciler), 1U);
  EXPECT_EQ(node.last(reconciler).state, ReconcilerState::Ready);
}

}  // namespace core_test
}  // namespace skep::agent
