// Feeds timed health samples to the monitor, and checks the resulting conditions.

#include "coordinator/health/health_monitor.h"

#include <gmock/gmock.h>

#include <algorithm>

#include "common/reasons/galera.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/storage.h"
#include "common/strings.h"
#include "coordinator/health/consistency.h"
#include "coordinator/health/member.h"
#include "coordinator/health/quorum.h"
#include "coordinator/health/trend.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/transfer.h"
#include "coordinator/model/view/condition.h"
#include "coordinator/policy/maintenance/planned_maintenance.h"
#include "coordinator/policy/recovery/plan_recover.h"
#include "coordinator/policy/standby/revision.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace health_monitor_test {

using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::HasSubstr;

constexpr const char* kUuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";

// The delays that the table of conditions is expected to have.
constexpr Duration kMemberDownCriticalAfter = seconds(30);
constexpr Duration kRecheckDelay = Duration(2'500);
constexpr Duration kNotReadyCriticalAfter = seconds(30);
constexpr Duration kMaxUnsyncedTime = hours(1);
constexpr Duration kMembersMissingWarnAfter = seconds(30);
constexpr Duration kUnresponsiveWarnAfter = seconds(30);
constexpr Duration kUnresponsiveCriticalAfter = minutes(10);
constexpr Duration kCausalCriticalAfter = seconds(12);
constexpr Duration kRaftWarnAfter = seconds(10);
constexpr Duration kRaftCriticalAfter = seconds(15);
constexpr Duration kSwarmLeaderTimeout = seconds(75);

class HealthMonitorTest : public testing::Test {
 protected:
  HealthMonitorTest() {
    state.apply(Put{{{fact::kQuorateGate, 1U},
                     {fact::kBootstrapGate, 1U},
                     {fact::kIncarnation, 1U},
                     {fact::kSwarmId, "s"},
                     {fact::kStateUuid, kUuid},
                     {fact::kHighestSeqno, 100},
                     {fact::kMember.of(NodeId("sw1")), 1U},
                     {fact::kMember.of(NodeId("sw2")), 1U},
                     {fact::kMember.of(NodeId("sw3")), 1U}}});
    fleet = make_fleet(config, now.tick);
    for (NodeState& node : fleet.nodes) {
      node.phase = Phase::Online;
      samples[node.name] = healthy_sample(node.name.value);
    }
    report_all();
  }

  static protocol::Health healthy_sample(const std::string& node) {
    protocol::Health health{.boot_id = "b", .stage = protocol::Stage::Serving};
    health.galera = {.container_running = true,
                     .answered = true,
                     .state = "Synced",
                     .cluster_status = "Primary",
                     .state_uuid = kUuid,
                     .size = 3,
                     .last_committed = 100,
                     .ready = true,
                     .view = 7};
    health.consul_role = protocol::ConsulRole::Voter;
    health.consul_leader = node == "sw1";
    health.swarm_role = protocol::SwarmRole::Manager;
    health.swarm_leader = node == "sw1";
    health.good_samples = 2;
    return health;
  }

  protocol::GaleraSample& member(int number) { return samples[node(number)].galera; }
  protocol::Health& health(int number) { return samples[node(number)]; }

  void report(int number) {
    NodeState& node_state = *fleet.find(node(number));
    protocol::Health& sample = health(number);
    ++sample.sequence;
    update_node(node_state, sample, now.tick);
    monitor.add_sample(node_state, state, now);
  }
  void report_all() {
    for (int i = 1; i <= 3; ++i) report(i);
    evaluate();
  }
  void evaluate() { monitor.evaluate({config, request, state, fleet, now}); }

  /// Advances time, with a sample from every node every 2 s.
  void advance(Duration time) {
    for (const Tick end = now.tick + time; now.tick < end;) {
      now.tick += kHeartbeatInterval;
      now.utc += kHeartbeatInterval;
      report_all();
    }
  }

  Verdict node_health(int number) const {
    return monitor.node_health(*fleet.find(node(number)), now.tick);
  }
  Verdict cluster() const { return monitor.cluster_health(fleet, now.tick); }

  Config config = three_nodes();
  Request request;
  ClusterState state;
  Fleet fleet;
  std::map<NodeId, protocol::Health> samples;
  Now now{Tick(hours(5)), Utc(hours(24 * 365 * 56))};
  HealthMonitor monitor;
};

TEST_F(HealthMonitorTest, HealthyClusterHasNoConditions) {
  advance(minutes(20));

  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().message;
  EXPECT_EQ(node_health(1).severity, Severity::Ok);
  EXPECT_EQ(node_health(1).age, Duration{0});
}

TEST_F(HealthMonitorTest, NamesTheClockThatDiffersFromTheOthers) {
  const auto report_leads = [&](std::array<Duration, 3> leads) {
    for (int i = 1; const Duration lead : leads) health(i++).time = now.utc + lead;
    report_all();
    return node_health(1).message + "|" + node_health(2).message + "|" + node_health(3).message;
  };
  const Duration step = hours(9 * 24);
  const std::string healthy = report_leads({seconds(-50), seconds(0), seconds(1)});
  EXPECT_THAT(healthy, testing::Not(HasSubstr("clock")));
  EXPECT_EQ(report_leads({step, step, step}), healthy) << "the coordinator's own clock is wrong";
  report_leads({Duration{0}, step, -hours(5)});
  EXPECT_EQ(node_health(1).severity, Severity::Ok);
  EXPECT_THAT(node_health(2).message, HasSubstr("9 days ahead of the others"));
  EXPECT_THAT(node_health(3).message, HasSubstr("5 hours behind the others"));
}

TEST_F(HealthMonitorTest, WarnsOfAServerWithAKnownFlaw) {
  health(2).catalog = protocol::Catalog{.server_version = "11.4.5-MariaDB-log"};
  report_all();
  EXPECT_EQ(node_health(2).severity, Severity::Warning);
  EXPECT_THAT(node_health(2).message, HasSubstr("CVE-2026-49261"));
}

TEST_F(HealthMonitorTest, ReservingANodeIsMaintenanceOnlyAfterAnotherStepOnIt) {
  request = WatchRequest{};
  member(2) = {};
  for (const int previous : {1, 2}) {
    Operation operation{
        .id = 14, .steps = {{StepKind::Reboot, node(previous)}, {StepKind::Reserve, node(2)}}};
    operation.current = 1;
    state.apply(Put{{{fact::kOperations, std::vector{operation}}}});
    advance(minutes(2));
    EXPECT_EQ(node_health(2).reason == Reason::NodeInMaintenance, previous == 2);
  }
}

TEST_F(HealthMonitorTest, MaintenanceIsHealthyOnlyWhileItsOperationRuns) {
  Operation operation{.id = 14, .steps = {{StepKind::Reboot, node(2)}}};
  state.apply(Put{{{fact::kOperations, std::vector{operation}},
                   {fact::kMaintenance.of(node(2)), Maintenance::Stopped}}});
  request = WatchRequest{};
  member(2) = {};
  member(1).size = member(3).size = 2;
  health(2).consul_role = protocol::ConsulRole::None;
  advance(minutes(2));
  EXPECT_EQ(node_health(2).reason, Reason::NodeInMaintenance);
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().message;

  health(2).engine_responsive = false;
  advance(minutes(2));
  EXPECT_EQ(node_health(2).reason, Reason::DockerUnresponsive) << "a hang is not planned";
  health(2).engine_responsive = true;
  report_all();

  fleet.find(node(2))->reconcilers["galera"].failures = 3;
  evaluate();
  EXPECT_EQ(node_health(2).reason, Reason::MemberDown) << "repeated failures are not planned";
  fleet.find(node(2))->reconcilers.clear();

  request = ObserveRequest{};
  evaluate();
  EXPECT_EQ(cluster().reason, Reason::OperationSuspended);

  operation.state = OperationState::Blocked;
  operation.obstacle = Error{Code::TimedOut, "sw2 did not return"};
  state.apply(Put{{{fact::kOperations, std::vector{operation}}}});
  evaluate();
  EXPECT_EQ(cluster().reason, Reason::OperationBlocked);
  EXPECT_EQ(node_health(2).reason, Reason::MemberDown);
}

TEST_F(HealthMonitorTest, AnOperationExcusesOnlyWhatItDoesToTheNode) {
  NodeState& target = *fleet.find(node(2));
  const auto is_excused = [&](StepKind kind, Maintenance maintenance) {
    const Operation operation{.id = 14, .steps = {{kind, node(2)}}};
    state.apply(Put{{{fact::kOperations, std::vector{operation}},
                     {fact::kMaintenance.of(node(2)), maintenance}}});
    return planned_maintenance(state, target).has_value();
  };
  EXPECT_TRUE(is_excused(StepKind::Drain, Maintenance::Drained));

  member(2) = {};
  report(2);
  EXPECT_FALSE(is_excused(StepKind::Drain, Maintenance::Drained)) << "MariaDB has crashed";
  EXPECT_TRUE(is_excused(StepKind::Stop, Maintenance::Stopped));

  target.phase = Phase::Lost;
  EXPECT_FALSE(is_excused(StepKind::Stop, Maintenance::Stopped)) << "the machine has failed";
  EXPECT_TRUE(is_excused(StepKind::Reboot, Maintenance::Stopped));
}

TEST_F(HealthMonitorTest, GrowingTransferHasAnEstimate) {
  member(2) = {.container_running = true, .transfer = {.in_progress = true}};
  member(3).state = "Donor/Desynced";
  member(3).transfer.payload = mib(600);
  advance(minutes(1));
  const NodeState& joiner = *fleet.find(node(2));
  EXPECT_FALSE(transfer_progress(fleet, joiner)) << "this may be the handshake of an IST";
  member(2).transfer = {.in_progress = true, .payload = kib(4), .rate = kib(2)};
  report_all();
  EXPECT_FALSE(transfer_progress(fleet, joiner).value().remaining) << "no data is flowing yet";

  member(2).transfer = {
      .in_progress = true, .bytes = mib(228), .payload = mib(100), .rate = mib(50)};
  report_all();
  const TransferView transfer = transfer_progress(fleet, joiner).value();
  EXPECT_EQ(transfer.donor, node(3));
  EXPECT_EQ(transfer.total, mib(600));
  EXPECT_EQ(transfer.remaining, seconds(10));
}

TEST_F(HealthMonitorTest, ReconnectedNodeIsNotHealthyBeforeFirstSample) {
  NodeState& node_state = *fleet.find(node(2));
  update_node(node_state, protocol::Hello{.node = node(2), .boot_id = "c"}, now.tick);
  evaluate();
  EXPECT_EQ(node_health(2).severity, Severity::Info);
  EXPECT_THAT(node_health(2).message, HasSubstr("waiting for the agent's first health sample"));
  health(2).boot_id = "c";
  report_all();
  EXPECT_EQ(node_health(2).severity, Severity::Ok) << node_health(2).message;

  node_state.phase = Phase::Enrolled;
  node_state.phase_message = "agent installed";
  evaluate();
  EXPECT_EQ(node_health(2).severity, Severity::Info);
  EXPECT_THAT(node_health(2).message, HasSubstr("is not connected: agent installed"));
}

TEST_F(HealthMonitorTest, StoppedMemberWarnsImmediatelyThenBecomesCritical) {
  member(2).container_running = false;
  member(2).answered = false;
  report_all();
  EXPECT_EQ(node_health(2).severity, Severity::Warning);
  EXPECT_EQ(node_health(2).message, "sw2: MariaDB is not running");

  advance(kMemberDownCriticalAfter);
  EXPECT_EQ(node_health(2).severity, Severity::Critical);
  EXPECT_EQ(node_health(2).duration, kMemberDownCriticalAfter);
  EXPECT_EQ(node_health(1).severity, Severity::Ok);
  EXPECT_EQ(cluster().severity, Severity::Critical);
}

TEST_F(HealthMonitorTest, NonPrimaryIsCriticalAfterRecheck) {
  member(3).cluster_status = "non-Primary";
  report_all();
  EXPECT_LT(node_health(3).severity, Severity::Critical);
  advance(kRecheckDelay);
  EXPECT_EQ(node_health(3).severity, Severity::Critical);
  EXPECT_EQ(node_health(3).message,
            "sw3: MariaDB is not in a Primary Component: wsrep_cluster_status is non-Primary");
}

TEST_F(HealthMonitorTest, JoinerMayBeNonPrimaryDuringTransfer) {
  member(3).state = "Joining: receiving State Transfer";
  member(3).cluster_status = "non-Primary";
  member(3).ready = false;
  report_all();
  advance(2 * kNotReadyCriticalAfter);
  EXPECT_LT(node_health(3).severity, Severity::Critical);
  EXPECT_THAT(node_health(3).message, HasSubstr("the Galera state is Joining"));
  for (int minute = 0; minute < 90; ++minute) {
    fleet.find(node(3))->history.join_progress_at = now.tick;
    advance(std::chrono::minutes(1));
  }
  EXPECT_LT(node_health(3).severity, Severity::Warning);
  advance(kTransferStallTimeout + kMaxUnsyncedTime);
  EXPECT_EQ(node_health(3).severity, Severity::Critical);
}

TEST_F(HealthMonitorTest, OnlyJoinerMayLackStateUuid) {
  member(3).state = "Joining: receiving State Transfer";
  member(3).state_uuid = "";
  report_all();
  EXPECT_LT(node_health(3).severity, Severity::Warning);
  member(3).state = "Synced";
  report_all();
  EXPECT_EQ(node_health(3).severity, Severity::Critical);
}

TEST_F(HealthMonitorTest, UuidMismatchIsCriticalImmediately) {
  member(3).state_uuid = "00000000-0000-0000-0000-000000000000";
  report_all();
  EXPECT_EQ(node_health(3).severity, Severity::Critical);
  EXPECT_THAT(node_health(3).message, HasSubstr("does not match the cluster's UUID"));
}

TEST_F(HealthMonitorTest, MissingMemberWarnsAndLostMajorityIsCritical) {
  // A donor still accepts queries.
  member(1).state = "Donor/Desynced";
  advance(2 * kMembersMissingWarnAfter);
  EXPECT_LT(cluster().severity, Severity::Warning);
  // A joiner does not.
  member(1) = {.container_running = true,
               .phase = protocol::GaleraPhase::Sst,
               .transfer = {.in_progress = true, .bytes = mib(312), .stalled = seconds(2)}};
  advance(kMembersMissingWarnAfter);
  EXPECT_EQ(cluster().severity, Severity::Info);
  advance(kHeartbeatInterval);
  EXPECT_EQ(cluster().severity, Severity::Warning);
  EXPECT_THAT(cluster().message, HasSubstr("2 of 3 members serving"));

  member(2).cluster_status = member(3).cluster_status = "non-Primary";
  advance(2 * kHeartbeatInterval);
  EXPECT_EQ(cluster().severity, Severity::Critical);
}

TEST_F(HealthMonitorTest, TransferWarnsOnlyWhenStalled) {
  member(2) = {.container_running = true,
               .phase = protocol::GaleraPhase::Sst,
               .transfer = {.in_progress = true, .bytes = mib(312), .stalled = seconds(2)}};
  advance(minutes(40));
  EXPECT_EQ(node_health(2).severity, Severity::Info);
  EXPECT_EQ(node_health(2).message,
            "sw2: receiving a state transfer: 312 MiB so far, last progress 2 s ago");

  member(2).transfer.stalled = kTransferStallTimeout;
  advance(kHeartbeatInterval);
  EXPECT_EQ(node_health(2).severity, Severity::Warning);
  EXPECT_THAT(node_health(2).message, HasSubstr("stalled at 312 MiB for 300 s"));
}

TEST_F(HealthMonitorTest, UnresponsiveMemberWithoutTransferWarns) {
  member(2) = {.container_running = true, .phase = protocol::GaleraPhase::Starting};
  advance(kUnresponsiveWarnAfter);
  EXPECT_EQ(node_health(2).severity, Severity::Info);
  advance(kHeartbeatInterval);
  EXPECT_EQ(node_health(2).severity, Severity::Warning);
  advance(kUnresponsiveCriticalAfter);
  EXPECT_EQ(node_health(2).severity, Severity::Warning) << "a crash recovery is still writing";
  member(2).transfer.stalled = kUnresponsiveWarnAfter;
  advance(kHeartbeatInterval);
  EXPECT_EQ(node_health(2).message, "sw2: MariaDB is running but not responding (starting)");
}

// The agent keeps sending the last result from before the disk hung.
TEST_F(HealthMonitorTest, StaleProbeIsNotHealthy) {
  health(2).age = kMaxProbeAge;
  report_all();
  EXPECT_EQ(node_health(2).severity, Severity::Ok) << node_health(2).message;
  health(2).age += kHeartbeatInterval;
  report_all();
  EXPECT_EQ(node_health(2).severity, Severity::Warning);
  EXPECT_THAT(node_health(2).message, HasSubstr("MariaDB probe is hanging"));
  advance(kMaxProbeAge);
  EXPECT_EQ(node_health(2).severity, Severity::Critical);
}

// galera.md 10.5: a lagging member becomes Primary alone, with the right UUID but missing rows.
TEST_F(HealthMonitorTest, DetectsAndLatchesLostRowsAfterRestart) {
  for (int i = 1; i <= 3; ++i) member(i) = {.container_running = true};
  report_all();
  member(3) = healthy_sample("sw3").galera;
  member(3).size = 1;
  member(3).last_committed = 91;
  report_all();

  const Verdict summary = cluster();
  EXPECT_EQ(summary.severity, Severity::Critical);
  EXPECT_THAT(summary.message,
              HasSubstr("sw3 became Primary at seqno 91, but the cluster had reached 100"));

  member(3).last_committed = 5'000;
  state.apply(Put{{{fact::kHighestSeqno, 5000}}});
  advance(minutes(1));
  EXPECT_THAT(cluster().message, HasSubstr("rows are lost"));
}

TEST_F(HealthMonitorTest, LatchesLostRowsOnceAllNodesReport) {
  for (int i = 1; i <= 3; ++i) member(i) = {.container_running = true};
  report_all();
  fleet.find(node(1))->phase = Phase::Lost;
  member(3) = healthy_sample("sw3").galera;
  member(3).last_committed = 91;
  advance(2 * kCausalCriticalAfter);
  EXPECT_TRUE(std::ranges::any_of(cluster().conditions, [](const ActiveCondition& condition) {
    return condition.reason == Reason::CommittedRowsLost &&
           condition.severity == Severity::Critical;
  }));

  fleet.find(node(1))->phase = Phase::Online;
  const auto critical = monitor.evaluate({config, request, state, fleet, now});
  EXPECT_TRUE(std::ranges::any_of(critical, &Condition::latched));
}

TEST_F(HealthMonitorTest, RejoiningBehindRunningMemberIsNotRowLoss) {
  member(2) = {.container_running = true};
  report_all();
  member(2) = healthy_sample("sw2").galera;
  member(2).last_committed = 99;  // One write set is still in the receive queue.
  report_all();
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().message;
}

// The server is frozen while the others commit. When it wakes, they have just lost their quorum,
// and for a moment it is the only one to say Synced.
TEST_F(HealthMonitorTest, MemberThatNeverLeftItsComponentHasNotLostRows) {
  protocol::GaleraSample donor = healthy_sample("sw1").galera;
  donor.state = "Donor/Desynced";
  const protocol::GaleraSample frozen{.container_running = true, .may_serve = true};
  const protocol::GaleraSample restarting{.container_running = true};
  const auto loses_rows_after = [&](const protocol::GaleraSample& interruption) {
    monitor = HealthMonitor{};
    state.apply(Put{{{fact::kHighestSeqno, 100}}});
    for (int i = 1; i <= 3; ++i) member(i) = healthy_sample("sw1").galera;
    report_all();
    member(1) = interruption;
    report_all();
    state.apply(Put{{{fact::kHighestSeqno, 108}}});
    for (int i = 2; i <= 3; ++i) member(i).cluster_status = "non-Primary";
    member(1) = healthy_sample("sw1").galera;
    for (int i = 1; i <= 3; ++i) report(i);
    return std::ranges::any_of(
        monitor.evaluate({config, request, state, fleet, now}),
        [](const Condition& condition) { return condition.reason == Reason::CommittedRowsLost; });
  };
  EXPECT_FALSE(loses_rows_after(frozen));
  EXPECT_FALSE(loses_rows_after(donor));
  EXPECT_TRUE(loses_rows_after(restarting));
}

// Under load, the previous run's high-water mark can be newer than this run's first samples.
TEST_F(HealthMonitorTest, NoRowLossWhenUpToDateMemberLeavesLater) {
  monitor = HealthMonitor{};
  member(1).last_committed = member(2).last_committed = 97;
  report_all();
  member(1).last_committed = member(2).last_committed = 5'000;
  member(3) = {.container_running = true};
  advance(minutes(1));
  EXPECT_TRUE(std::ranges::none_of(cluster().conditions, [](const ActiveCondition& condition) {
    return condition.reason == Reason::CommittedRowsLost;
  })) << cluster().message;
}

TEST_F(HealthMonitorTest, RowLossCheckWaitsForFreshSamples) {
  for (const std::int64_t next : {100, 97}) {
    monitor = HealthMonitor{};
    for (int i = 1; i <= 3; ++i) {
      member(i).last_committed = 97;
      health(i).age = seconds(1);
    }
    report_all();
    EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().message;
    for (int i = 1; i <= 3; ++i) member(i).last_committed = next;
    advance(kHeartbeatInterval);
    EXPECT_EQ(cluster().severity, next < 100 ? Severity::Critical : Severity::Ok);
  }
}

// galera.md 10.6: every status variable looks healthy, but one member has different rows.
TEST_F(HealthMonitorTest, SentinelDetectsInconsistentData) {
  for (int i = 1; i <= 3; ++i) {
    member(i).sentinel = {.heartbeat = 40, .rows = 40, .digest = "aa", .committed = 100};
  }
  advance(minutes(1));
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().message;

  member(3).sentinel->rows = 35;
  member(3).sentinel->digest = "bb";
  report_all();
  EXPECT_EQ(cluster().severity, Severity::Critical);
  EXPECT_EQ(cluster().message,
            "members have different data in the sentinel table: sw1 has 40 rows, digest aa; sw3 "
            "has 35 rows, digest bb");
}

TEST_F(HealthMonitorTest, SentinelDifferenceLatchesOnlyIfItOutlastsABeat) {
  const auto read = [&](std::uint64_t beat, const char* third_digest) {
    for (int i = 1; i <= 3; ++i) member(i).sentinel = {beat, 40, i == 3 ? third_digest : "aa", 100};
    advance(seconds(10));
    return cluster().severity;
  };
  read(40, "bb");  // Somebody has deleted rows between two readings.
  EXPECT_EQ(read(43, "aa"), Severity::Ok);
  read(46, "bb");
  EXPECT_EQ(read(49, "aa"), Severity::Ok);
  read(52, "bb");
  read(55, "bb");
  EXPECT_EQ(read(58, "aa"), Severity::Critical);
}

class MissingReportTest : public HealthMonitorTest {
 protected:
  /// The members have been serving for an hour, and their samples are complete.
  MissingReportTest() {
    for (auto& [name, sample] : samples) {
      sample.good_samples = 1'800;
      sample.disk_percent = {{"mysql", 10}};
      sample.galera.sentinel = {.committed = 100};
      sample.catalog.emplace();
      sample.routing = {.writer = node(1), .members = {{node(1), protocol::Usability::Usable}}};
    }
  }

  /// Returns the parts for which sw2 has a warning after one more sample.
  std::string missing_parts() {
    report_all();
    std::vector<std::string> parts;
    for (const ActiveCondition& condition : cluster().conditions) {
      if (condition.reason == Reason::ReportMissing && condition.severity == Severity::Warning)
        parts.push_back(condition.subject);
    }
    return join(parts, " ");
  }
};

TEST_F(MissingReportTest, EachAbsentPartIsAWarningAtOnce) {
  EXPECT_EQ(missing_parts(), "");
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().message;
  health(2).routing = {};
  health(2).disk_percent.clear();
  health(2).catalog.reset();
  member(2).sentinel.reset();
  EXPECT_EQ(missing_parts(), "catalog disk routing sentinel");

  health(2).good_samples = 20;
  EXPECT_EQ(missing_parts(), "") << "the member has only just started";
  health(2).good_samples = 100;
  EXPECT_EQ(missing_parts(), "disk routing sentinel") << "the first scan can take long";
}

TEST_F(MissingReportTest, OldPartIsAWarning) {
  member(2).sentinel->age = seconds(60);
  health(2).catalog->age = minutes(10);
  health(2).failing_probes = {{"disk", seconds(60), "df: Input/output error"}};
  EXPECT_EQ(missing_parts(), "");
  member(2).sentinel->age = health(2).failing_probes[0].duration = minutes(2);
  health(2).catalog->age = minutes(30);
  EXPECT_EQ(missing_parts(), "catalog disk sentinel");
}

TEST_F(MissingReportTest, ArbitratorHasNoDatabaseToReportOn) {
  fleet.find(node(2))->arbitrator = true;
  health(2).catalog.reset();
  member(2).sentinel.reset();
  EXPECT_EQ(missing_parts(), "");
}

TEST_F(MissingReportTest, SomeNodeMustReportOnBackups) {
  config.backup.enabled = true;
  advance(minutes(1));
  EXPECT_EQ(missing_parts(), "");
  advance(minutes(1));
  EXPECT_EQ(missing_parts(), "backup");
  health(3).backup.emplace().is_backup_node = true;
  EXPECT_EQ(missing_parts(), "");
}

TEST_F(MissingReportTest, IgnoredSamplesAreNoSignOfLife) {
  report_all();
  for (int i = 0; i < 30; ++i) {
    health(2).sequence = 0;
    advance(kHeartbeatInterval);
  }
  EXPECT_EQ(node_health(2).reason, Reason::AgentSilent);
}

TEST_F(MissingReportTest, AgentThatNeverSendsASampleIsAWarning) {
  NodeState& silent = *fleet.find(node(2));
  silent.history.samples = 0;
  evaluate();
  EXPECT_EQ(node_health(2).severity, Severity::Info);
  now.tick += minutes(1);
  silent.last_seen = now.tick;
  evaluate();
  EXPECT_EQ(node_health(2).reason, Reason::NoHealthSample);
  EXPECT_EQ(node_health(2).severity, Severity::Warning);
}

TEST_F(HealthMonitorTest, DoesNotCompareSentinelsOfDifferentBeats) {
  member(1).sentinel = {.heartbeat = 41, .rows = 41, .digest = "aa", .committed = 100};
  member(2).sentinel = {.heartbeat = 40, .rows = 40, .digest = "bb", .committed = 100};
  member(3).sentinel = {.heartbeat = 41, .rows = 41, .digest = "aa", .committed = 100};
  report_all();
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().message;
}

TEST_F(HealthMonitorTest, DetectsCausalReadBehindEarlierCommit) {
  member(3).sentinel = {.heartbeat = 1, .rows = 1, .digest = "a", .committed = 96};
  advance(kCausalCriticalAfter - kHeartbeatInterval);
  EXPECT_EQ(cluster().severity, Severity::Warning);
  EXPECT_THAT(cluster().message, HasSubstr("sw3 is at seqno 96 after wsrep_sync_wait"));
  advance(2 * kHeartbeatInterval);
  EXPECT_EQ(cluster().severity, Severity::Critical);
}

TEST_F(HealthMonitorTest, CausalReadMayBeBehindLaterCommits) {
  for (int round = 0; round < 60; ++round) {
    for (int i = 1; i <= 3; ++i) {
      member(i).last_committed += 20'000;
      member(i).sentinel = {.heartbeat = 1,
                            .rows = 1,
                            .digest = "a",
                            .committed = member(i).last_committed - 60'000,
                            .age = seconds(7)};
    }
    advance(kHeartbeatInterval);
    EXPECT_LE(cluster().severity, Severity::Info) << cluster().message;
  }
}

TEST_F(HealthMonitorTest, StartFaultIsCritical) {
  member(2).fault = "the container's arguments contain a start position";
  report_all();
  EXPECT_EQ(node_health(2).severity, Severity::Critical);
  EXPECT_THAT(node_health(2).message, HasSubstr("start position"));
}

TEST_F(HealthMonitorTest, NamesSlowMemberFromOneSampleAndEscalatesOnlyAStall) {
  for (const int number : {1, 2, 3})
    health(number).workload.emplace().recent = {.period = seconds(10), .paused = seconds(6)};
  health(2).workload->flow_control = {seconds(20), seconds(12), seconds(12), seconds(20), 30};
  report_all();
  EXPECT_EQ(node_health(2).reason, Reason::MemberSlow);
  EXPECT_EQ(cluster().severity, Severity::Warning);
  advance(minutes(10));
  EXPECT_EQ(cluster().severity, Severity::Warning);
  EXPECT_EQ(cluster().conditions.size(), 1U);
  EXPECT_EQ(describe_not_serving(fleet.nodes[1], membership(fleet, kUuid), kUuid), "")
      << "operations must be able to continue";

  for (const int number : {1, 2, 3}) health(number).stall.commits_blocked = seconds(10);
  advance(seconds(2));
  EXPECT_EQ(cluster().reason, Reason::CommitsStalled);
  EXPECT_EQ(cluster().conditions.size(), 1U);
  for (const int number : {1, 2, 3}) health(number).stall = {};
  health(2).workload->recent.paused = seconds(0);
  report_all();
  EXPECT_EQ(cluster().severity, Severity::Ok);
}

TEST_F(HealthMonitorTest, AnIncidentIsBlamedOnTheLockThatMadeAMemberSlow) {
  for (const int number : {1, 2, 3}) {
    health(number).workload.emplace();
    health(number).routing = {.writer = node(1), .version = 1};
    health(number).routing.members.push_back({node(1), protocol::Usability::Usable});
  }
  advance(seconds(20));

  for (const int number : {1, 2, 3}) {
    health(number).workload->recent = {.period = seconds(10), .paused = seconds(6)};
    health(number).stall.commits_blocked = seconds(6);
    health(number).outcomes.commit_pauses = {{.length = seconds(6)}};
  }
  health(2).workload->flow_control = {seconds(20), seconds(12), seconds(12), seconds(20), 30};
  health(2).stall.requests_pause = true;
  health(2).stall.blocker = {.kind = protocol::BlockerKind::Lock, .thread = {13, "dump"}};
  advance(seconds(2));
  for (const int number : {1, 2, 3}) health(number).stall = {};
  advance(seconds(6));

  EXPECT_EQ(node_health(2).reason, Reason::MemberSlow);
  ASSERT_EQ(monitor.availability().incidents.size(), 1U);
  EXPECT_THAT(monitor.availability().incidents[0].cause, HasSubstr("session 13 of dump on sw2"));
}

TEST_F(HealthMonitorTest, OlderSampleOfBusyMemberIsNotLag) {
  member(1).last_committed += 6'000;
  health(2).workload.emplace().recent.write_sets = 30'000;
  health(3).workload.emplace().recent.write_sets = 100;
  advance(minutes(1));
  EXPECT_EQ(node_health(2).severity, Severity::Ok);
  EXPECT_EQ(node_health(3).reason, Reason::MemberLagging);
  member(2).load.receive_queue = 6'000;
  advance(minutes(1));
  EXPECT_EQ(node_health(2).reason, Reason::MemberLagging);
}

TEST_F(HealthMonitorTest, WarnsOnShortIstWindowButNotOnBurst) {
  health(1).workload = protocol::Workload{.gcache_size = mib(128), .gcache_rate = mib(2)};
  advance(minutes(2));
  EXPECT_EQ(cluster().severity, Severity::Ok);
  advance(kTrendWindow);
  EXPECT_THAT(cluster().message, HasSubstr("the gcache holds only 64 s of writes"));
}

TEST_F(HealthMonitorTest, ConflictsWarnOnlyWhileTheyContinue) {
  const auto worst_during = [this](Duration time, std::int64_t conflicts_per_sample) {
    Severity worst = Severity::Ok;
    for (; time > Duration{0}; time -= kHeartbeatInterval) {
      member(1).load.write_sets += 100;
      member(1).load.conflicts += conflicts_per_sample;
      advance(kHeartbeatInterval);
      worst = std::max(worst, node_health(1).severity);
    }
    return worst;
  };
  worst_during(minutes(1), 0);
  member(1).load.conflicts += 500;
  EXPECT_EQ(worst_during(minutes(6), 0), Severity::Info);
  EXPECT_EQ(worst_during(minutes(5), 3), Severity::Warning);
  worst_during(seconds(40), 0);
  EXPECT_EQ(node_health(1).severity, Severity::Ok) << node_health(1).message;
}

TEST_F(HealthMonitorTest, ToleratesCounterReset) {
  member(1).load = {.conflicts = 90, .write_sets = 100'000};
  advance(minutes(5));
  member(1).load = {};
  advance(minutes(2));
  EXPECT_EQ(node_health(1).severity, Severity::Ok) << node_health(1).message;
}

TEST_F(HealthMonitorTest, LongReceiveQueueIsCriticalOnlyWhileGrowing) {
  member(1).load.receive_queue = 4'439;  // Measured after a transfer (galera.md 6.2).
  advance(minutes(2));
  EXPECT_EQ(node_health(1).severity, Severity::Info);
  for (int i = 0; i < 40; ++i) {
    member(1).load.receive_queue += 10;
    advance(kHeartbeatInterval);
  }
  EXPECT_EQ(node_health(1).severity, Severity::Critical);
}

TEST_F(HealthMonitorTest, DonorBacklogWarnsAfterTrendWindow) {
  member(1).state = "Donor/Desynced";
  member(1).load.receive_queue = 4'439;
  advance(kTrendWindow);
  EXPECT_EQ(node_health(1).severity, Severity::Info);
  advance(kHeartbeatInterval);
  EXPECT_EQ(node_health(1).severity, Severity::Warning);
  EXPECT_EQ(node_health(1).message,
            "sw1: the receive queue holds 4439 write sets in state Donor/Desynced");
}

TEST_F(HealthMonitorTest, ForecastsWhenVolumeWillBeFull) {
  health(1).volumes["mysql"] = {.size = gib(100), .used = gib(40)};
  for (int i = 0; i < 600; ++i) {  // At 3 GiB per 20 minutes, it is full in under 7 hours.
    health(1).volumes["mysql"].used.count += gib(3).count / 600;
    advance(kHeartbeatInterval);
  }
  EXPECT_EQ(node_health(1).severity, Severity::Warning);
  EXPECT_THAT(node_health(1).message, HasSubstr("volume mysql is filling up and will be full by "));
  EXPECT_THAT(node_health(1).message, HasSubstr(format_rfc3339(now.utc + hours(7)).substr(0, 10)));

  health(1).disk_percent["mysql"] = 96;
  advance(kHeartbeatInterval);
  EXPECT_EQ(node_health(1).message, "sw1: volume mysql is 96 % full");
}

TEST_F(HealthMonitorTest, NamesALockedDisk) {
  protocol::Report& report = fleet.find(node(1))->reconcilers["encryption"].report;
  report.state = protocol::ReconcilerState::Waiting;
  report.reason = Reason::DiskLocked;
  advance(kHeartbeatInterval);
  EXPECT_EQ(node_health(1).reason, Reason::DiskLocked);
}

TEST_F(HealthMonitorTest, WarnsOnUnsynchronizedClock) {
  ReconcilerStatus& time = fleet.find(node(1))->reconcilers["time"];
  time.report.state = protocol::ReconcilerState::Ready;
  time.report.findings.time.offset = Duration(0);
  advance(hours(1));
  EXPECT_EQ(node_health(1).severity, Severity::Ok) << node_health(1).message;
  time.report.findings.time.offset.reset();
  advance(hours(1));
  EXPECT_EQ(node_health(1).severity, Severity::Warning);
  EXPECT_THAT(node_health(1).message, HasSubstr("no time server is reachable"));
}

TEST_F(HealthMonitorTest, ReportsOnceThatACriticalConditionHasCleared) {
  health(1).disk_percent["mysql"] = 99;
  advance(minutes(2));
  EXPECT_TRUE(monitor.take_cleared().empty());
  health(1).disk_percent["mysql"] = 10;
  advance(seconds(10));
  const auto cleared = monitor.take_cleared();
  ASSERT_EQ(cleared.size(), 1U);
  EXPECT_EQ(cleared[0].node, node(1));
  advance(seconds(10));
  EXPECT_TRUE(monitor.take_cleared().empty());
}

TEST(TrendTest, ForecastsDaysAheadFromWhatStays) {
  const auto forecast = [](Bytes daily_growth) {
    Trend trend;
    protocol::Health health;
    for (std::uint64_t hour = 0; hour < 100; ++hour) {
      const Bytes nightly = hour % 24 < 6 ? gib(20) : Bytes{};
      const Bytes used{gib(40).count + daily_growth.count * (hour / 24) + nightly.count};
      health.volumes["mysql"] = {.size = gib(100), .used = used};
      trend.add_sample(health, Tick(hours(hour)));
    }
    return trend.long_term_time_until_full("mysql");
  };
  EXPECT_EQ(forecast({}), std::nullopt);
  EXPECT_GT(forecast(gib(5)), hours(8 * 24));
  EXPECT_LT(forecast(gib(5)), hours(10 * 24));
}

TEST(TrendTest, ARestoredCopyIsNotGrowth) {
  Trend trend;
  protocol::Health health;
  health.backup.emplace().job.emplace().kind = protocol::BackupJobKind::Verify;
  for (std::uint64_t minute = 0; minute < 30; ++minute) {
    health.volumes["mysql"] = {.size = gib(100), .used = gib(40 + minute)};
    trend.add_sample(health, Tick(std::chrono::minutes(minute)));
  }
  EXPECT_EQ(trend.time_until_full("mysql"), std::nullopt);
}

TEST(TrendTest, GrowthThatHasStoppedIsNotExtrapolated) {
  Trend trend;
  protocol::Health health;
  for (std::uint64_t minute = 0; minute < 30; ++minute) {
    health.volumes["mysql"] = {.size = gib(100), .used = gib(20 + std::min(minute, 15UL))};
    trend.add_sample(health, Tick(std::chrono::minutes(minute)));
    EXPECT_EQ(trend.time_until_full("mysql").has_value(), minute >= 10 && minute < 20) << minute;
  }
}

TEST(TrendTest, ABulkLoadIsForgottenOnceOnlyOrdinaryWritesRemain) {
  Trend trend;
  protocol::Health health;
  for (std::uint64_t minute = 0; minute < 30; ++minute) {
    const Bytes used{gib(20 + std::min(minute, 15UL)).count + mib(10 * minute).count};
    health.volumes["mysql"] = {.size = gib(100), .used = used};
    trend.add_sample(health, Tick(std::chrono::minutes(minute)));
  }
  EXPECT_EQ(trend.time_until_full("mysql"), std::nullopt);
}

TEST(TrendTest, OneStepIsNotGrowth) {
  Trend trend;
  protocol::Health health;
  for (std::uint64_t minute = 0; minute < 90; ++minute) {
    const Bytes used{gib(minute < 40 ? 20 : 60).count + mib(minute).count};
    health.volumes["mysql"] = {.size = gib(100), .used = used};
    trend.add_sample(health, Tick(std::chrono::minutes(minute)));
    EXPECT_EQ(trend.time_until_full("mysql"), std::nullopt) << minute;
  }
}

TEST_F(HealthMonitorTest, NoForecastWithoutGrowth) {
  health(1).volumes["mysql"] = {.size = gib(100), .used = gib(84)};
  advance(hours(2));
  EXPECT_EQ(node_health(1).severity, Severity::Ok) << node_health(1).message;
}

TEST_F(HealthMonitorTest, MissingConsulVoterWarnsAndLostQuorumIsCritical) {
  health(3).consul_role = protocol::ConsulRole::None;
  health(3).consul_leader = false;
  advance(kRaftWarnAfter + kHeartbeatInterval);
  EXPECT_EQ(cluster().severity, Severity::Warning);
  EXPECT_EQ(cluster().message, "Consul voters: 2 of 3, missing sw3");
  health(1).consul_role = protocol::ConsulRole::None;
  health(1).consul_leader = false;
  advance(kRaftCriticalAfter + kHeartbeatInterval);
  EXPECT_EQ(cluster().severity, Severity::Critical);
  EXPECT_EQ(cluster().message, "Consul voters: 1 of 3, no majority; missing sw1 sw3");
}

TEST_F(HealthMonitorTest, MissingConsulLeaderIsCriticalAndFlappingWarns) {
  health(1).consul_role = protocol::ConsulRole::Voter;
  health(1).consul_leader = false;
  advance(kRaftCriticalAfter + kHeartbeatInterval);
  EXPECT_EQ(cluster().message, "Consul voters: no leader");
  EXPECT_EQ(cluster().severity, Severity::Critical);
  for (const int leader : {2, 3, 1}) {
    for (int i = 1; i <= 3; ++i) health(i).consul_leader = i == leader;
    advance(kHeartbeatInterval);
  }
  EXPECT_EQ(cluster().severity, Severity::Warning);
  EXPECT_THAT(cluster().message, HasSubstr("leader changed 3 times"));
}

// Regression: roles are up to 10 s old, and one Consul restart was counted as ten elections.
TEST_F(HealthMonitorTest, StaleLeaderClaimCountsAsOneChange) {
  health(2).consul_role = protocol::ConsulRole::Voter;
  health(2).consul_leader = true;
  advance(seconds(10));
  health(1).consul_role = protocol::ConsulRole::Voter;
  health(1).consul_leader = false;
  advance(seconds(10));
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().message;
}

TEST_F(HealthMonitorTest, SilentNodeMayBeTheLeader) {
  fleet.find(node(1))->phase = Phase::Lost;
  advance(2 * kSwarmLeaderTimeout);
  EXPECT_TRUE(std::ranges::none_of(cluster().conditions, [](const ActiveCondition& condition) {
    return condition.reason == Reason::ConsulNoLeader || condition.reason == Reason::SwarmNoLeader;
  })) << cluster().message;
}

TEST_F(HealthMonitorTest, UnlistedNodeMayBeTheLeader) {
  health(1).swarm_role = protocol::SwarmRole::Manager;
  health(1).swarm_leader = false;
  advance(2 * kSwarmLeaderTimeout);
  EXPECT_THAT(cluster().message, HasSubstr("no leader"));
  state.apply(Put{{{fact::kNotAdopted.of(NodeId("sw4")), true}}});
  evaluate();
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().message;
}

TEST_F(HealthMonitorTest, MissingSwarmManagerWarns) {
  health(2).swarm_role = protocol::SwarmRole::None;
  health(2).swarm_leader = false;
  advance(kRaftWarnAfter + kHeartbeatInterval);
  EXPECT_EQ(cluster().message, "swarm managers: 2 of 3, missing sw2");
}

TEST_F(HealthMonitorTest, DockerThatCannotStartContainersIsCritical) {
  health(2).engine_fault = "3 consecutive starts failed: timed out";
  report_all();
  EXPECT_EQ(node_health(2).severity, Severity::Critical);
  EXPECT_THAT(node_health(2).message, HasSubstr("cannot start containers"));
}

// Regression: a Docker restart raised an alert after the daemon was already back.
TEST_F(HealthMonitorTest, ToleratesOneMissedDockerProbe) {
  health(2).engine_responsive = false;
  advance(seconds(30));
  EXPECT_EQ(node_health(2).severity, Severity::Info);
  advance(seconds(10));
  EXPECT_EQ(node_health(2).severity, Severity::Warning);
  advance(seconds(30));
  EXPECT_EQ(node_health(2).severity, Severity::Critical);
}

TEST_F(HealthMonitorTest, CertificateWarnsAMonthAndIsCriticalAWeekBeforeExpiry) {
  const auto expires_at = now.utc + hours(24 * 31);
  const IssuedCertificate issued{.profile = {.lifetime = kDefaultCertificateLifetime},
                                 .issued_at = expires_at - kDefaultCertificateLifetime};
  state.apply(Put{{{fact::kCertificates.of(NodeId("sw1")), std::vector{issued}}}});
  report_all();
  EXPECT_EQ(node_health(1).severity, Severity::Ok);
  now.utc += hours(48);
  report_all();
  EXPECT_EQ(node_health(1).severity, Severity::Warning);
  now.utc += hours(24 * 24);
  report_all();
  EXPECT_EQ(node_health(1).severity, Severity::Critical);
  EXPECT_THAT(node_health(1).message,
              HasSubstr("certificate expires on " + format_rfc3339(expires_at).substr(0, 10)));
}

TEST_F(HealthMonitorTest, SilentAgentWarnsAndItsLastSampleIsIgnored) {
  member(2).cluster_status = "non-Primary";
  fleet.find(node(2))->phase = Phase::Lost;
  evaluate();
  ASSERT_EQ(node_health(2).conditions.size(), 1U);
  EXPECT_THAT(node_health(2).message, HasSubstr("the agent is not responding"));
  EXPECT_EQ(node_health(2).severity, Severity::Warning);
}

TEST_F(HealthMonitorTest, RefusedNodeIsCritical) {
  fleet.find(node(2))->phase = Phase::Refused;
  fleet.find(node(2))->refused = Error{Code::Refused, "the agent rejected its spec: no space left"};
  evaluate();
  EXPECT_THAT(node_health(2).message, HasSubstr("no space left"));
  EXPECT_EQ(node_health(2).severity, Severity::Critical);
}

TEST_F(HealthMonitorTest, ClusterIsCriticalDuringRecovery) {
  const PolicyInput input{config, request, state, fleet, now};
  request = RecoverRequest{};
  for (int i = 1; i <= 3; ++i) member(i) = {};
  advance(minutes(1));
  const auto started = begin_recovery(input);
  ASSERT_TRUE(started);
  for (const auto& entry : started->entries) state.apply(entry);
  advance(minutes(1));
  EXPECT_EQ(cluster().severity, Severity::Critical);
  EXPECT_EQ(cluster().message, "Galera: no member is serving");

  // All former members stay expected after the first one is back.
  state.apply(Put{{{fact::kBootstrapGate, 1U},
                   {fact::kMember.of(NodeId("sw1")), 1U},
                   {fact::kMemberBeforeRecovery.of(NodeId("sw1")), kUnset}}});
  member(1) = healthy_sample("sw1").galera;
  advance(minutes(1));
  EXPECT_THAT(cluster().message, HasSubstr("1 of 3 members"));
}

TEST_F(HealthMonitorTest, StoppedClusterHasNoConditions) {
  state.apply(Put{{{fact::kDown, DownState::Done}}});
  for (int i = 1; i <= 3; ++i) health(i) = {.boot_id = "b"};
  advance(minutes(2));
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().message;
}

TEST_F(HealthMonitorTest, TruncatesLongMessagesFromAgents) {
  member(2).fault = std::string(60'000, 'x');
  report_all();
  EXPECT_LE(node_health(2).message.size(), kMaxConditionMessage + 8);
}

TEST_F(HealthMonitorTest, SetAsideDataIsCriticalUntilItIsAcknowledged) {
  health(2).set_aside = {
      {.path = "/opt/mysql/inconsistent.1-r.m", .table = "r.m", .needs_acknowledgement = true}};
  report(2);
  const auto raised = monitor.evaluate({config, request, state, fleet, now});
  ASSERT_EQ(raised.size(), 1U);
  EXPECT_EQ(raised[0].reason, Reason::InconsistentDataSetAside);
  EXPECT_THAT(raised[0].message, HasSubstr("table r.m"));
  EXPECT_THAT(raised[0].explanation.fix.at(0), HasSubstr("export sw2 inconsistent.1-r.m"));
  advance(minutes(10));
  EXPECT_EQ(node_health(2).severity, Severity::Critical);
  health(2).set_aside[0].needs_acknowledgement = false;
  advance(minutes(1));
  EXPECT_EQ(node_health(2).severity, Severity::Ok);
}

TEST_F(HealthMonitorTest, DataFromAnInterruptedMemberIsOnlyAWarning) {
  health(2).set_aside = {
      {.path = "/opt/mysql/interrupted.1", .table = "", .needs_acknowledgement = true}};
  advance(minutes(1));
  EXPECT_EQ(node_health(2).severity, Severity::Warning);
  EXPECT_EQ(node_health(2).reason, Reason::InterruptedDataSetAside);
}

TEST_F(HealthMonitorTest, IgnoresLatencyAfterMembershipChanges) {
  member(1).load.latency_us = 900'000;
  for (int change = 0; change < 4; ++change) {
    for (const int number : {1, 2, 3}) ++member(number).view;
    advance(minutes(1));
    EXPECT_EQ(node_health(1).severity, Severity::Ok);
  }
  advance(minutes(2));
  EXPECT_EQ(cluster().reason, Reason::ReplicationLatencyHigh);
}

class CatalogTest : public HealthMonitorTest {
 protected:
  CatalogTest() {
    for (const int number : {1, 2, 3}) {
      health(number).catalog = protocol::Catalog{
          .series = "11.8",
          .accounts = {1, {{"account app@%", 1}, {"account mariadb.sys@localhost", 1}}, {{1, 90}}},
          .schemas = {1, {{"table shop.orders", 1}}, {{1, 90}}}};
    }
  }
  protocol::Catalog& catalog(int number) { return *health(number).catalog; }
  ReasonCode worst() {
    report_all();
    return cluster().reason;
  }
};

TEST_F(CatalogTest, SchemasDifferOnlyAtTheSameSeqnoAndUntilTheyAreEqual) {
  catalog(2).schemas = {2, {{"table shop.orders", 2}}, {{91, 100}}};
  EXPECT_EQ(worst(), Reason::None) << "the others may not have applied the DDL yet";
  catalog(1).schemas.valid = {{1, 91}};
  EXPECT_EQ(worst(), Reason::SchemasDiffer);
  EXPECT_EQ(cluster().message, "sw2: its schemas differ from those on sw1: table shop.orders");
  EXPECT_EQ(cluster().severity, Severity::Critical);
  catalog(2).schemas.valid.clear();
  EXPECT_EQ(worst(), Reason::SchemasDiffer);
  catalog(2) = catalog(1);
  EXPECT_EQ(worst(), Reason::None);
}

TEST_F(CatalogTest, ARefusedTriggerOrViewIsRepairedFromTheMemberThatRefusedIt) {
  const auto fixes = [this](const std::vector<std::string>& on_the_others) {
    protocol::CatalogDigest others{2, {{"database shop", 2}, {"table shop.orders", 1}}, {{1, 90}}};
    for (const std::string& name : on_the_others) others.objects[name] = 1;
    catalog(1).schemas.objects["database shop"] = 1;
    catalog(2).schemas = catalog(3).schemas = others;
    report_all();
    return node_health(1).conditions.at(0).explanation.fix;
  };
  EXPECT_THAT(fixes({"trigger shop.audit", "table shop.sales", "view shop.sales"}),
              testing::ElementsAre("skep repair shop.audit --trigger --from sw1",
                                   "skep repair shop.sales --view --from sw1",
                                   HasSubstr("use --from sw2")));
  EXPECT_THAT(cluster().message, HasSubstr("refused a statement"));
  EXPECT_EQ(fixes({"trigger shop.a;reboot"})[0], "skep repair DATABASE.NAME --trigger --from sw1");
  EXPECT_THAT(fixes({"trigger shop.audit", "table shop.log"})[0], HasSubstr("skep resync sw1"));
}

TEST_F(CatalogTest, ARefusalIsNotReportedUntilAllMembersHaveScanned) {
  catalog(1).schemas.valid = {{1, 100}};
  catalog(2).schemas = {2, {{"table shop.orders", 1}, {"trigger shop.audit", 1}}, {{95, 100}}};
  EXPECT_EQ(worst(), Reason::None);
  catalog(3).age = minutes(1);
  EXPECT_EQ(worst(), Reason::SchemasDiffer) << "that scan may never come";
  EXPECT_THAT(cluster().message, testing::Not(HasSubstr("refused")));
  EXPECT_THAT(node_health(2).conditions.at(0).explanation.fix,
              testing::ElementsAre("skep repair shop.audit --trigger --from NODE"));
}

TEST_F(CatalogTest, NoRefusalIsSuspectedInATie) {
  catalog(1).schemas.objects["view shop.sales"] = 1;
  catalog(2).schemas = {2, {{"table shop.orders", 1}, {"view shop.sales", 2}}, {{1, 90}}};
  health(3).catalog.reset();
  EXPECT_EQ(worst(), Reason::SchemasDiffer);
  EXPECT_THAT(cluster().message, testing::Not(HasSubstr("refused")));
}

TEST_F(CatalogTest, OnlyAccountsAreComparedAcrossSeries) {
  catalog(2).series = "10.11";
  catalog(2).schemas.checksum = 2;
  EXPECT_EQ(worst(), Reason::None);
  catalog(2).accounts.checksum = 2;
  EXPECT_EQ(worst(), Reason::AccountsDiffer);
}

TEST_F(CatalogTest, MajorityWithEmptiedAccountsIsWrong) {
  catalog(1).accounts = catalog(2).accounts = {0, {}, {{80, 90}}};
  EXPECT_EQ(worst(), Reason::AccountsDiffer);
  EXPECT_EQ(node_health(3).severity, Severity::Ok);
  EXPECT_THAT(node_health(1).message, HasSubstr("account app@% (missing)"));
  EXPECT_THAT(node_health(2).conditions.at(0).explanation.fix.at(0),
              HasSubstr("skep resync sw2 --from sw3"));
}

TEST_F(CatalogTest, NamesUnsafeTables) {
  catalog(3).without_primary_key = {3, {"shop.log"}};
  EXPECT_EQ(worst(), Reason::TablesWithoutPrimaryKey);
  EXPECT_THAT(cluster().message, HasSubstr("shop.log and 2 more"));
  catalog(2).not_innodb = {1, {"shop.old (MyISAM)"}};
  EXPECT_EQ(worst(), Reason::TablesNotReplicated);
  EXPECT_THAT(cluster().message, HasSubstr("shop.old (MyISAM)"));
}

TEST_F(CatalogTest, ATableWithoutAKeyExplainsAnExpelledMember) {
  health(2).catalog.reset();  // It has just rejoined.
  catalog(3).without_primary_key = {1, {"shop.audit_log"}};
  const auto cause = [&](const std::string& table) {
    health(2).set_aside = {
        {.path = "/opt/mysql/inconsistent.1", .table = table, .needs_acknowledgement = true}};
    advance(minutes(1));
    return node_health(2).conditions.at(0).explanation.cause;
  };
  for (const char* table : {"shop.audit_log", "audit_log"}) {
    EXPECT_THAT(cause(table), testing::AllOf(HasSubstr("shop.audit_log has no primary key"),
                                             HasSubstr("ADD SYSTEM VERSIONING")));
  }
  for (const char* table : {"", "log", "other.audit_log"})
    EXPECT_THAT(cause(table), testing::Not(HasSubstr("primary key")));
}

/// Tests what one run passes on to the next.
class NextRunTest : public HealthMonitorTest {
 protected:
  NextRunTest() { request = WatchRequest{}; }

  PolicyInput input() const { return {config, request, state, fleet, now}; }

  /// Ends the run, and starts another after `pause`. No agent has reported to that one yet.
  void restart(Duration pause = seconds(1), Duration clock_step = {}) {
    state.apply(Put{monitor.final_checkpoint(input())});
    now.tick += pause;
    now.utc += pause + clock_step;
    fleet = make_fleet(config, now.tick);
    monitor = HealthMonitor(state.facts, now);
    evaluate();
  }
  void connect() {
    for (NodeState& machine : fleet.nodes) machine.phase = Phase::Online;
    report_all();
  }
  /// Returns the condition of sw2 or of the cluster. Its severity is Ok if there is none.
  ActiveCondition find(ReasonCode reason) const {
    for (const Verdict& verdict : {node_health(2), cluster()}) {
      const auto found = std::ranges::find(verdict.conditions, reason, &ActiveCondition::reason);
      if (found != verdict.conditions.end()) return *found;
    }
    return {.severity = Severity::Ok};
  }
  void set_docker_down(bool is_down) {
    health(2).engine_responsive = !is_down;
    report_all();
  }
  ActiveCondition docker() const { return find(Reason::DockerUnresponsive); }

  /// Lets the data volume of sw2, which has 100 GiB, grow by `step` once a minute.
  void fill(Bytes step, Duration time) {
    protocol::Volume& volume = health(2).volumes["data"];
    volume.size = gib(100);
    for (Duration passed{0}; passed < time; passed += minutes(1)) {
      volume.used.count += step.count;
      now.tick += minutes(1);
      now.utc += minutes(1);
      report_all();
    }
  }
};

TEST_F(NextRunTest, KeepsAgeAndSeverityButDoesNotCountThePause) {
  set_docker_down(true);
  advance(seconds(40));
  restart(minutes(5));
  connect();
  EXPECT_EQ(docker().severity, Severity::Warning);
  EXPECT_EQ(docker().duration, seconds(40));
  advance(seconds(26));
  EXPECT_EQ(docker().severity, Severity::Critical);
}

TEST_F(NextRunTest, ForgetsAgesAfterALongPauseOrALargeStepOfTheClock) {
  set_docker_down(true);
  const auto age_after = [&](Duration pause, Duration clock_step) {
    advance(seconds(40));
    restart(pause, clock_step);
    connect();
    return docker().duration;
  };
  EXPECT_EQ(age_after(kMaxUnobservedTime, {}), seconds(0));
  EXPECT_EQ(age_after(seconds(1), hours(1)), seconds(0));
  EXPECT_EQ(age_after(seconds(1), -hours(1)), seconds(0));
  EXPECT_EQ(age_after(seconds(1), -minutes(1)), seconds(40));
  EXPECT_EQ(age_after(seconds(1), minutes(1)), seconds(80));
}

TEST_F(NextRunTest, AConditionThatEndedMeanwhileIsNewWhenItReturns) {
  set_docker_down(true);
  advance(seconds(40));
  restart();
  health(2).engine_responsive = true;
  connect();
  advance(seconds(10));
  set_docker_down(true);
  EXPECT_EQ(docker().duration, seconds(0));
}

TEST_F(NextRunTest, AnEarlierAgeIsUsedOnlyOnce) {
  set_docker_down(true);
  advance(seconds(40));
  restart();
  connect();
  set_docker_down(false);
  set_docker_down(true);
  EXPECT_EQ(docker().duration, seconds(0));
}

TEST_F(NextRunTest, KeepsTheAgeThroughRunsToWhichTheNodeDoesNotReport) {
  set_docker_down(true);
  advance(seconds(40));
  restart();
  restart();
  now.tick += minutes(1);
  evaluate();
  restart();
  connect();
  EXPECT_EQ(docker().duration, seconds(40));
}

TEST_F(NextRunTest, AnOldWarningIsNotCriticalWhileTheAgentsConnect) {
  member(2) = {};
  advance(minutes(1));
  restart();
  EXPECT_EQ(find(Reason::MembersMissing).severity, Severity::Warning);
  connect();
  EXPECT_EQ(find(Reason::MembersMissing).severity, Severity::Warning);
  EXPECT_GE(find(Reason::MembersMissing).duration, seconds(58));
}

TEST_F(NextRunTest, AnEarlierAgeDoesNotEjectAMemberSooner) {
  health(2).workload = protocol::Workload{};
  protocol::Workload& workload = *health(2).workload;
  workload.recent.period = workload.flow_control.requesting = seconds(10);
  workload.recent.paused = workload.flow_control.paused = workload.flow_control.caused = seconds(9);
  advance(minutes(1));
  ASSERT_NE(monitor.find_slow_member(fleet, now.tick), nullptr);
  restart();
  connect();
  advance(seconds(28));
  EXPECT_GT(find(Reason::MemberSlow).duration, minutes(1));
  EXPECT_EQ(monitor.find_slow_member(fleet, now.tick), nullptr);
  advance(seconds(2));
  EXPECT_NE(monitor.find_slow_member(fleet, now.tick), nullptr);
}

TEST_F(NextRunTest, AMemberThatIsSlowBecauseOfAClientsLocksIsNotEjected) {
  for (const int number : {1, 2}) health(number).workload = protocol::Workload{};
  protocol::Workload& workload = *health(2).workload;
  workload.recent.period = workload.flow_control.requesting = seconds(10);
  workload.recent.paused = workload.flow_control.paused = workload.flow_control.caused = seconds(9);
  advance(minutes(1));
  ASSERT_NE(monitor.find_slow_member(fleet, now.tick), nullptr);
  health(1).stall.commits_blocked = seconds(2);
  health(2).stall = {
      .commits_blocked = seconds(2),
      .requests_pause = true,
      .blocker = protocol::Blocker{
          .kind = protocol::BlockerKind::Lock, .thread = {13, "dump"}, .table = "shop.t"}};
  advance(seconds(2));
  EXPECT_EQ(monitor.find_slow_member(fleet, now.tick), nullptr);
}

TEST_F(NextRunTest, CheckpointsAreRareAndNeedNoNewCopyForAStandby) {
  // Without a writer, there would be an incident to save.
  for (int number = 1; number <= 3; ++number) {
    protocol::RoutingStatus& routing = health(number).routing;
    routing.writer = routing.proxy_writer = node(1);
    routing.proxy_readers = {node(2), node(3)};
    routing.proxy_up = routing.proxy_listening = routing.in_dns = true;
    for (int target = 1; target <= 3; ++target)
      routing.members.push_back({node(target), protocol::Usability::Usable});
  }
  restart();
  connect();
  const auto count_writes = [&](bool flaps) {
    int writes = 0;
    for (Duration passed{0}; passed < minutes(10); passed += kHeartbeatInterval) {
      if (flaps) member(2).container_running = !member(2).container_running;
      advance(kHeartbeatInterval);
      const Put put{monitor.take_checkpoint(input())};
      EXPECT_FALSE(has_lasting_change({put}));
      state.apply(put);
      if (!put.facts.empty()) ++writes;
    }
    return writes;
  };
  EXPECT_EQ(count_writes(false), 2);
  EXPECT_THAT(count_writes(true), testing::AllOf(testing::Gt(2), testing::Le(22)));
}

TEST_F(NextRunTest, KeepsAForecast) {
  fill(mib(100), minutes(50));
  const Duration age = find(Reason::VolumeFillingUp).duration;
  restart();
  connect();
  EXPECT_EQ(find(Reason::VolumeFillingUp).severity, Severity::Warning);
  EXPECT_EQ(find(Reason::VolumeFillingUp).duration, age);
}

TEST_F(NextRunTest, WhatACommandHasWrittenIsNoTrend) {
  fill(kib(1), minutes(20));
  restart(minutes(5));
  health(2).volumes["data"].used.count += gib(50).count;
  connect();
  fill(kib(1), minutes(11));
  EXPECT_EQ(find(Reason::VolumeFillingUp).severity, Severity::Ok);
}

TEST_F(NextRunTest, ALongTermForecastSpansRuns) {
  fill(mib(10), hours(30));
  restart(hours(1));
  connect();
  EXPECT_EQ(find(Reason::VolumeFillingUp).severity, Severity::Ok);
  fill(mib(10), hours(20));
  EXPECT_EQ(find(Reason::VolumeFillingUp).severity, Severity::Warning);
}

TEST_F(NextRunTest, KeepsAWarningAboutLatency) {
  member(2).load.latency_us = 200'000;
  advance(minutes(3));
  restart();
  connect();
  EXPECT_EQ(find(Reason::ReplicationLatencyHigh).severity, Severity::Warning);
}

}  // namespace health_monitor_test
}  // namespace skep::coordinator
