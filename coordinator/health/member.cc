#include "coordinator/health/member.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "common/reasons/galera.h"
#include "common/reasons/health.h"
#include "common/time.h"
#include "coordinator/health/trend.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/workload.h"
#include "coordinator/policy/bringup/positions.h"

namespace skep::coordinator {
namespace {

/// Fractions of the write sets that conflicted.
constexpr double kConflictsWarning = 0.01;
constexpr double kConflictsCritical = 0.05;
/// In write sets.
constexpr std::uint32_t kReceiveQueueWarning = 100;
constexpr std::uint32_t kReceiveQueueCritical = 1'000;
/// In microseconds. The critical level is a fifth of evs.suspect_timeout.
constexpr std::uint32_t kLatencyWarning = 100'000;
constexpr std::uint32_t kLatencyCritical = 1'000'000;
/// A starting member that has written to its files within this time is making progress.
constexpr Duration kMaxStartupPause{30'000};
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
    conditions.add(Reason::TransferInProgress,
                   fmt::format("receiving a state transfer: {} so far, last progress {} ago",
                               format_mib(transfer.bytes), whole_seconds(transfer.stalled)));
    return;
  }
  if (transfer.in_progress) {
    conditions.add(Reason::TransferStalled,
                   fmt::format("the state transfer has been stalled at {} for {}",
                               format_mib(transfer.bytes), whole_seconds(transfer.stalled)));
    return;
  }
  if (sample.phase == protocol::GaleraPhase::Starting && transfer.stalled < kMaxStartupPause) {
    conditions.add(Reason::MemberUnresponsive, "MariaDB is starting, and is writing to its files",
                   Grade::Mild);
    return;
  }
  conditions.add(
      Reason::MemberUnresponsive,
      "MariaDB is running but not responding" +
          (sample.phase == protocol::GaleraPhase::None ? "" : " (" + describe_phase(sample) + ")"));
}

void check_wsrep_state(const GaleraSample& sample, const ExpectedMembers& expected,
                       Conditions& conditions) {
  // During an IST, a joiner is not ready and has been observed to report non-Primary.
  const bool joining = sample.state.starts_with("Joining");
  if (sample.cluster_status != "Primary" && !joining) {
    conditions.add(
        Reason::MemberNotPrimary,
        "MariaDB is not in a Primary Component: wsrep_cluster_status is " + sample.cluster_status);
  }
  if (!sample.ready && !joining) {
    conditions.add(Reason::WsrepNotReady,
                   "MariaDB is in the Primary Component, but wsrep_ready is OFF");
  }
  if (sample.state == "Synced") return;
  const std::string message =
      "the Galera state is " + sample.state +
      (sample.phase == protocol::GaleraPhase::None ? "" : ": " + describe_phase(sample));
  // This is normal for donors and joiners, and takes longer the more data there is.
  conditions.add(Reason::MemberNotSynced, message, mild_if(expected.is_join_progressing));
}

void check_state_uuid(const GaleraSample& sample, const ExpectedMembers& expected,
                      Conditions& conditions) {
  if (expected.state_uuid.empty() || sample.state_uuid == expected.state_uuid) return;
  if (sample.cluster_status != "Primary" && sample.state_uuid == protocol::kZeroUuid) return;
  // A joiner may not report a UUID yet (galera.md 1.5).
  if (sample.state != "Synced" && sample.state_uuid.empty()) return;
  conditions.add(Reason::MemberUuidMismatch, "state UUID " + sample.state_uuid +
                                                 " does not match the cluster's UUID " +
                                                 expected.state_uuid);
}

void check_load(const GaleraSample& sample, const Trend& trend, Conditions& conditions) {
  const protocol::GaleraLoad& load = sample.load;
  if (const auto conflicts = trend.conflict_rate(); conflicts && *conflicts > kConflictsWarning) {
    const std::string message = percent(*conflicts) + " of recent write sets conflicted";
    conditions.add(Reason::ConflictRateHigh, message, severe_if(*conflicts > kConflictsCritical));
  }
  if (load.receive_queue > kReceiveQueueCritical && trend.is_queue_growing()) {
    conditions.add(
        Reason::ReceiveQueueLong,
        fmt::format("the receive queue holds {} write sets and is growing", load.receive_queue),
        Grade::Severe);
  } else if (load.receive_queue > kReceiveQueueWarning) {
    conditions.add(Reason::ReceiveQueueLong,
                   fmt::format("the receive queue holds {} write sets", load.receive_queue));
  }
}

void check_latency(const protocol::GaleraLoad& load, const Trend& trend, Conditions& conditions) {
  if (load.latency_us <= kLatencyWarning || trend.is_view_recent()) return;
  Condition& condition = conditions.add(
      Reason::ReplicationLatencyHigh,
      fmt::format("the average replication latency is {} ms", load.latency_us / 1'000),
      severe_if(load.latency_us > kLatencyCritical));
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
  conditions.add(
      Reason::DonorQueueLong,
      fmt::format("the receive queue holds {} write sets in state {}", queue, sample.state));
}

/// Checks that the gcache covers the writes that another member would miss during a restart.
void check_gcache(const protocol::Workload& workload, Conditions& conditions) {
  const auto window = ist_window(workload);
  if (!window || *window >= 2 * kTypicalRestartTime) return;
  conditions.add(Reason::GcacheTooSmall,
                 fmt::format("the gcache holds only {} of writes, so a restarted member may need "
                             "a full state transfer (SST)",
                             whole_seconds(*window)));
}

/// A missing arbitrator leaves the cluster as exposed to the next failure as a missing data member.
void check_arbitrator(const NodeState& node, const Membership& members, Conditions& conditions) {
  if (!node.health->galera.container_running) {
    conditions.add(Reason::MemberDown, "garbd is not running");
  } else if (!is_arbitrating(node, members)) {
    conditions.add(Reason::ArbitratorNotVoting,
                   "garbd is running, but is not in the view of the serving members");
  }
}

}  // namespace

void check_member_health(const NodeState& node, const Trend& trend, const Membership& members,
                         const ExpectedMembers& expected, Conditions& conditions) {
  if (!node.health) return;
  if (node.arbitrator) return check_arbitrator(node, members, conditions);
  const GaleraSample& sample = node.health->galera;
  if (!sample.fault.empty()) conditions.add(Reason::MemberStartUnsafe, sample.fault);
  if (!sample.container_running) {
    conditions.add(Reason::MemberDown, "MariaDB is not running");
    return;
  }
  if (!sample.answered) return check_unresponsive(sample, conditions);
  // The agent keeps sending its last result while the probe hangs, for example on a hung disk.
  if (node.health->age > kMaxProbeAge) {
    conditions.add(Reason::MemberProbeStale,
                   "the agent is online, but its MariaDB probe is hanging");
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
    conditions.add(Reason::MemberLagging,
                   fmt::format("{} write sets behind the most advanced member", behind));
  }
}

}  // namespace skep::coordinator
