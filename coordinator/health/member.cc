#include "coordinator/health/member.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "common/reasons/galera.h"
#include "common/reasons/health.h"
#include "common/time.h"
#include "coordinator/health/limits.h"
#include "coordinator/health/trend.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/workload.h"
#include "coordinator/policy/bringup/positions.h"

namespace skep::coordinator {
namespace {

/// Fractions of the write sets that conflicted.
constexpr double kConflictsWarning = 0.01;
constexpr double kConflictsCritical = 0.05;
/// In write sets. A healthy member had 4,439 right after a transfer (galera.md 6.2), so only a
/// lasting backlog counts.
constexpr std::uint32_t kReceiveQueueWarning = 100;
constexpr std::uint32_t kReceiveQueueCritical = 1'000;
constexpr Duration kReceiveQueueCriticalAfter{60'000};
/// In microseconds. The critical level is a fifth of evs.suspect_timeout.
constexpr std::uint32_t kLatencyWarning = 100'000;
constexpr std::uint32_t kLatencyCritical = 1'000'000;
constexpr Duration kLatencyWarnAfter{60'000};
constexpr Duration kLagWarnAfter{30'000};
constexpr Duration kLagCriticalAfter{120'000};
/// The gcache should hold the writes of twice this time, so that a restarted member can use IST.
constexpr Duration kTypicalRestartTime{60'000};

using protocol::GaleraSample;

std::string format_mib(Bytes bytes) {
  return fmt::format("{} MiB", bytes.count >> 20U);
}

std::string percent(double fraction) {
  return fmt::format("{:.1f} %", fraction * 100);
}

/// A member that does not answer SQL is still alive if its state transfer makes progress.
void check_unresponsive(const GaleraSample& sample, Conditions& conditions) {
  const protocol::GaleraTransfer& transfer = sample.transfer;
  if (transfer.in_progress && transfer.stalled < kTransferStallTimeout) {
    return conditions.info(
        Reason::TransferInProgress,
        fmt::format("receiving a state transfer: {} so far, last progress {} ago",
                    format_mib(transfer.bytes), whole_seconds(transfer.stalled)));
  }
  if (transfer.in_progress) {
    conditions.critical(Reason::TransferStalled,
                        fmt::format("the state transfer has been stalled at {} for {}",
                                    format_mib(transfer.bytes), whole_seconds(transfer.stalled)),
                        kTransferStallTimeout, Duration{0});
    return;
  }
  if (sample.phase == protocol::GaleraPhase::Starting &&
      transfer.stalled < kUnresponsiveWarnAfter) {
    conditions.warn(Reason::MemberUnresponsive, "MariaDB is starting, and is writing to its files",
                    kUnresponsiveWarnAfter);
    return;
  }
  conditions.critical(
      Reason::MemberUnresponsive,
      "MariaDB is running but not responding" +
          (sample.phase == protocol::GaleraPhase::None ? "" : " (" + describe_phase(sample) + ")"),
      kUnresponsiveCriticalAfter, kUnresponsiveWarnAfter);
}

void check_wsrep_state(const GaleraSample& sample, const ExpectedMembers& expected,
                       Conditions& conditions) {
  // During an IST, a joiner is not ready and has been observed to report non-Primary.
  const bool joining = sample.state.starts_with("Joining");
  if (sample.cluster_status != "Primary" && !joining) {
    conditions.critical(
        Reason::MemberNotPrimary,
        "MariaDB is not in a Primary Component: wsrep_cluster_status is " + sample.cluster_status,
        kRecheckDelay);
    return;
  }
  if (!sample.ready && !joining) {
    conditions.critical(Reason::WsrepNotReady,
                        "MariaDB is in the Primary Component, but wsrep_ready is OFF",
                        kNotReadyCriticalAfter);
  }
  if (sample.state == "Synced") return;
  const std::string message =
      "the Galera state is " + sample.state +
      (sample.phase == protocol::GaleraPhase::None ? "" : ": " + describe_phase(sample));
  // This is normal for donors and joiners, and takes longer the more data there is.
  if (expected.is_join_progressing) return conditions.info(Reason::MemberNotSynced, message);
  conditions.critical(Reason::MemberNotSynced, message, kMaxUnsyncedTime);
}

void check_state_uuid(const GaleraSample& sample, const ExpectedMembers& expected,
                      Conditions& conditions) {
  if (expected.state_uuid.empty() || sample.state_uuid == expected.state_uuid) return;
  if (sample.cluster_status != "Primary" && sample.state_uuid == protocol::kZeroUuid) return;
  // A joiner may not report a UUID yet (galera.md 1.5).
  if (sample.state != "Synced" && sample.state_uuid.empty()) return;
  conditions.critical(Reason::MemberUuidMismatch, "state UUID " + sample.state_uuid +
                                                      " does not match the cluster's UUID " +
                                                      expected.state_uuid);
}

void check_load(const GaleraSample& sample, const Trend& trend, Conditions& conditions) {
  const protocol::GaleraLoad& load = sample.load;
  if (const auto conflicts = trend.conflict_rate(); conflicts && *conflicts > kConflictsWarning) {
    const std::string message = percent(*conflicts) + " of recent write sets conflicted";
    if (*conflicts > kConflictsCritical) {
      conditions.critical(Reason::ConflictRateHigh, message);
    } else {
      conditions.warn(Reason::ConflictRateHigh, message);
    }
  }
  if (load.receive_queue > kReceiveQueueCritical && trend.is_queue_growing()) {
    conditions.critical(
        Reason::ReceiveQueueLong,
        fmt::format("the receive queue holds {} write sets and is growing", load.receive_queue),
        kReceiveQueueCriticalAfter, Duration{0});
  } else if (load.receive_queue > kReceiveQueueWarning) {
    conditions.warn(Reason::ReceiveQueueLong,
                    fmt::format("the receive queue holds {} write sets", load.receive_queue),
                    kTrendWindow);
  }
}

void check_latency(const protocol::GaleraLoad& load, const Trend& trend, Conditions& conditions) {
  if (load.latency_us <= kLatencyWarning || trend.is_view_recent()) return;
  Condition& condition = conditions.warn(
      Reason::ReplicationLatencyHigh,
      fmt::format("the average replication latency is {} ms", load.latency_us / 1'000),
      kLatencyWarnAfter);
  if (load.latency_us > kLatencyCritical) condition.critical_after = kTrendWindow;
  condition.explanation = {
      .cause =
          "Each commit waits until all members have received it. The network is slow, or some "
          "member, not necessarily this one, is short of CPU time.",
      .fix = {"skep top  # compare the members"}};
}

/// A donor, or a member desynced for a backup, may fall behind. A large backlog still matters,
/// because the member has to apply it before it is Synced again.
void check_donor(const GaleraSample& sample, Conditions& conditions) {
  const std::uint32_t queue = sample.load.receive_queue;
  if (queue <= kReceiveQueueWarning) return;
  conditions.warn(
      Reason::DonorQueueLong,
      fmt::format("the receive queue holds {} write sets in state {}", queue, sample.state),
      kTrendWindow);
}

/// Checks that the gcache covers the writes that another member would miss during a restart.
void check_gcache(const protocol::Workload& workload, Conditions& conditions) {
  const auto window = ist_window(workload);
  if (!window || *window >= 2 * kTypicalRestartTime) return;
  conditions.warn(Reason::GcacheTooSmall,
                  fmt::format("the gcache holds only {} of writes, so a restarted member may need "
                              "a full state transfer (SST)",
                              whole_seconds(*window)),
                  kTrendWindow);
}

/// A missing arbitrator leaves the cluster as exposed to the next failure as a missing data member.
void check_arbitrator(const NodeState& node, const Membership& members, Conditions& conditions) {
  if (!node.health->galera.container_running) {
    conditions.critical(Reason::MemberDown, "garbd is not running", kMemberDownCriticalAfter,
                        Duration{0});
  } else if (!is_arbitrating(node, members)) {
    conditions.critical(Reason::ArbitratorNotVoting,
                        "garbd is running, but is not in the view of the serving members",
                        kUnresponsiveCriticalAfter, kUnresponsiveWarnAfter);
  }
}

}  // namespace

void check_member_health(const NodeState& node, const Trend& trend, const Membership& members,
                         const ExpectedMembers& expected, Conditions& conditions) {
  if (!node.health) return;
  if (node.arbitrator) return check_arbitrator(node, members, conditions);
  const GaleraSample& sample = node.health->galera;
  if (!sample.fault.empty()) conditions.critical(Reason::MemberStartUnsafe, sample.fault);
  if (!sample.container_running) {
    conditions.critical(Reason::MemberDown, "MariaDB is not running", kMemberDownCriticalAfter,
                        Duration{0});
    return;
  }
  if (!sample.answered) return check_unresponsive(sample, conditions);
  // The agent keeps sending its last result while the probe hangs, for example on a hung disk.
  if (node.health->age > kMaxProbeAge) {
    conditions.critical(Reason::MemberProbeStale,
                        "the agent is online, but its MariaDB probe is hanging", kMaxProbeAge,
                        Duration{0});
  }
  check_state_uuid(sample, expected, conditions);
  check_wsrep_state(sample, expected, conditions);
  if (sample.cluster_status != "Primary") return;
  if (sample.state.starts_with("Donor")) return check_donor(sample, conditions);
  check_load(sample, trend, conditions);
  check_latency(sample.load, trend, conditions);
  if (node.health->workload) check_gcache(*node.health->workload, conditions);
  if (is_lagging(*node.health, members)) {
    const std::int64_t behind = members.highest_seqno - sample.last_committed;
    conditions.critical(Reason::MemberLagging,
                        fmt::format("{} write sets behind the most advanced member", behind),
                        kLagCriticalAfter, kLagWarnAfter);
  }
}

}  // namespace skep::coordinator
