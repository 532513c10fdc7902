#include "coordinator/health/member.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "common/time.h"
#include "coordinator/health/limits.h"
#include "coordinator/health/trend.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/positions.h"

namespace skep::coordinator {
namespace {

/// Shares of the window for which flow control paused the member, or write sets met a conflict.
constexpr double kFlowControlWarning = 0.01;
constexpr double kFlowControlCritical = 0.10;
constexpr double kConflictsWarning = 0.01;
constexpr double kConflictsCritical = 0.05;
/// Right after a transfer 4,439 waited, and it was well (galera.md 6.2): only what holds counts.
constexpr std::uint32_t kReceiveQueueWarning = 100;
constexpr std::uint32_t kReceiveQueueCritical = 1'000;
constexpr Duration kReceiveQueueCriticalAfter{60'000};
constexpr std::uint32_t kSendQueueWarning = 500;  // thousandths
constexpr std::uint32_t kSendQueueCritical = 5'000;
/// Microseconds; evs.suspect_timeout is 5 s, a fifth of it is near.
constexpr std::uint32_t kLatencyWarning = 100'000;
constexpr std::uint32_t kLatencyCritical = 1'000'000;
constexpr Duration kLagWarnAfter{30'000};
constexpr Duration kLagCriticalAfter{120'000};
/// What a member is away for a restart; twice that must be in the others' gcache.
constexpr Duration kTypicalRestartTime{60'000};

using protocol::GaleraSample;

std::string format_mib(Bytes bytes) {
  return fmt::format("{} MiB", bytes.count >> 20U);
}

std::string percent(double fraction) {
  return fmt::format("{:.1f} %", fraction * 100);
}

std::string seconds(Duration duration) {
  return fmt::format("{} s", duration.count() / 1'000);
}

/// No SQL answers: it is alive if its files grow or its programs run.
void check_unresponsive(const GaleraSample& sample, Conditions& conditions) {
  const protocol::GaleraTransfer& transfer = sample.transfer;
  if (transfer.in_progress && transfer.stalled < kTransferStallTimeout) {
    return conditions.info(Reason::TransferInProgress,
                      fmt::format("receives the data: {}, which grew {} ago",
                                  format_mib(transfer.bytes), seconds(transfer.stalled)));
  }
  if (transfer.in_progress) {
    conditions.critical(Reason::TransferStalled,
                fmt::format("its state transfer has stood still at {} for {}",
                            format_mib(transfer.bytes), seconds(transfer.stalled)),
                kTransferStallTimeout, Duration{0});
    return;
  }
  conditions.critical(
      Reason::MemberUnresponsive,
      "its database runs and does not answer" +
          (sample.phase == protocol::GaleraPhase::None ? "" : " (" + describe_phase(sample) + ")"),
      kUnresponsiveCriticalAfter, kUnresponsiveWarnAfter);
}

void check_wsrep_state(const GaleraSample& sample, Conditions& conditions) {
  // In an IST it is not ready, and may say non-Primary in the midst of a Primary (seen).
  const bool joining = sample.state.starts_with("Joining");
  if (sample.cluster_status != "Primary" && !joining) {
    conditions.critical(Reason::MemberNotPrimary, "its component is " + sample.cluster_status, kRecheckDelay);
    return;
  }
  if (!sample.ready && !joining) {
    conditions.critical(Reason::WsrepNotReady, "Primary, but wsrep_ready is OFF", kNotReadyCriticalAfter);
  }
  if (sample.state == "Synced") return;
  const std::string message =
      "its member is " + sample.state +
      (sample.phase == protocol::GaleraPhase::None ? "" : ": " + describe_phase(sample));
  // A donor answers; what it gives takes as long as the data are large.
  conditions.critical(Reason::MemberNotSynced, message, kMaxTransferDuration);
}

void check_state_uuid(const GaleraSample& sample, const ExpectedMembers& expected, Conditions& conditions) {
  if (expected.state_uuid.empty() || sample.state_uuid == expected.state_uuid) return;
  if (sample.cluster_status != "Primary" && sample.state_uuid == protocol::kZeroUuid) return;
  // A joiner that has yet to name one (galera.md 1.5).
  if (sample.state != "Synced" && sample.state_uuid.empty()) return;
  conditions.critical(Reason::MemberUuidMismatch, "state UUID " + sample.state_uuid +
                                              " is not the pinned " + expected.state_uuid +
                                              ": another history");
}

void check_load(const GaleraSample& sample, const Trend& trend, Conditions& conditions) {
  const protocol::GaleraLoad& load = sample.load;
  if (const auto paused = trend.flow_control_fraction(); paused && *paused > kFlowControlWarning) {
    const std::string message = "flow control paused it " + percent(*paused) + " of the last minutes";
    if (*paused > kFlowControlCritical) {
      conditions.critical(Reason::FlowControlHigh, message);
    } else {
      conditions.warn(Reason::FlowControlHigh, message);
    }
  }
  if (const auto conflicts = trend.conflict_rate(); conflicts && *conflicts > kConflictsWarning) {
    const std::string message = percent(*conflicts) + " of the write sets met a conflict";
    if (*conflicts > kConflictsCritical) {
      conditions.critical(Reason::ConflictRateHigh, message);
    } else {
      conditions.warn(Reason::ConflictRateHigh, message);
    }
  }
  if (load.receive_queue > kReceiveQueueCritical && trend.is_queue_growing()) {
    conditions.critical(Reason::ReceiveQueueLong,
                fmt::format("{} write sets wait to be applied, and more with each "
                            "look",
                            load.receive_queue),
                kReceiveQueueCriticalAfter, Duration{0});
  } else if (load.receive_queue > kReceiveQueueWarning) {
    conditions.warn(Reason::ReceiveQueueLong,
               fmt::format("{} write sets wait to be applied", load.receive_queue), kTrendWindow);
  }
  if (load.send_queue_milli > kSendQueueWarning) {
    const std::string message =
        fmt::format("{:.0f} write sets wait to be sent", load.send_queue_milli / 1e3);
    if (load.send_queue_milli > kSendQueueCritical) {
      conditions.critical(Reason::SendQueueLong, message, kMinTrendWindow);
    } else {
      conditions.warn(Reason::SendQueueLong, message, kMinTrendWindow);
    }
  }
  if (load.latency_us > kLatencyWarning) {
    const std::string message =
        fmt::format("the slowest message of the group took {} ms", load.latency_us / 1'000);
    if (load.latency_us > kLatencyCritical) {
      conditions.critical(Reason::ReplicationLatencyHigh, message, kTrendWindow, kMinTrendWindow);
    } else {
      conditions.warn(Reason::ReplicationLatencyHigh, message, kMinTrendWindow);
    }
  }
}

/// Who gives a copy, or was desynced for a backup, may fall behind; what it has yet to apply then
/// keeps it from serving for as long again.
void check_donor(const GaleraSample& sample, Conditions& conditions) {
  const std::uint32_t queue = sample.load.receive_queue;
  if (queue <= kReceiveQueueWarning) return;
  conditions.warn(Reason::DonorQueueLong,
             fmt::format("{} write sets wait to be applied while it is {}", queue, sample.state),
             kTrendWindow);
}

/// What the others would still have for it, were it away for a restart.
void check_gcache(const GaleraSample& sample, const Trend& trend, Conditions& conditions) {
  const auto rate = trend.write_sets_per_second();
  if (!rate || sample.load.cached_downto <= 0) return;
  const auto cached = static_cast<double>(sample.last_committed - sample.load.cached_downto);
  const double needed = *rate * 2 * static_cast<double>(kTypicalRestartTime.count()) / 1'000;
  if (cached >= needed) return;
  conditions.warn(Reason::GcacheTooSmall,
             fmt::format("its gcache holds {:.0f} s of writes: a restart elsewhere would need a "
                         "whole state transfer",
                         cached / *rate),
             kTrendWindow);
}

}  // namespace

void check_set_aside_data(const NodeState& node, Conditions& conditions) {
  if (!node.health || node.health->set_aside.empty()) return;
  const protocol::SetAsideData& data = node.health->set_aside.front();
  const std::size_t others = node.health->set_aside.size() - 1;
  const std::string table =
      data.table.empty() ? "" : " (MariaDB's log names table " + data.table + ")";
  const std::string message = fmt::format(
      "data that was inconsistent with the cluster is set aside in {}{}{}. Recover any rows that "
      "you need, then delete the directory",
      data.path, table, others == 0 ? "" : fmt::format(", and in {} more", others));
  const std::string command =
      fmt::format(": `skep ssh {} -- rm -r {}`", node.name.value, data.path);
  // If the command were truncated, it could name a parent directory.
  const bool fits = message.size() + command.size() <= kMaxConditionMessage;
  conditions.critical(Reason::InconsistentDataSetAside, fits ? message + command : message);
}

void check_member_health(const NodeState& node, const Trend& trend, const Membership& members,
                    const ExpectedMembers& expected, Conditions& conditions) {
  if (!node.health) return;
  const GaleraSample& sample = node.health->galera;
  if (!sample.fault.empty()) conditions.critical(Reason::MemberStartFailed, sample.fault);
  if (!sample.container_running) {
    conditions.critical(Reason::MemberDown, "its database does not run", kMemberDownCriticalAfter, Duration{0});
    return;
  }
  if (!sample.answered) return check_unresponsive(sample, conditions);
  // Its agent speaks on, while what looks at the member hangs: on a disk that does not answer, say.
  if (node.health->age > kMaxProbeAge) {
    conditions.critical(Reason::MemberProbeStale,
                "its agent speaks, and cannot look at its database any more", kMaxProbeAge,
                Duration{0});
  }
  check_state_uuid(sample, expected, conditions);
  check_wsrep_state(sample, conditions);
  if (sample.cluster_status != "Primary") return;
  if (sample.state.starts_with("Donor")) return check_donor(sample, conditions);
  check_load(sample, trend, conditions);
  check_gcache(sample, trend, conditions);
  const std::int64_t behind = members.highest_seqno - sample.last_committed;
  if (behind > kMaxServingLag) {
    conditions.critical(Reason::MemberLagging, fmt::format("{} write sets behind the best member", behind),
                kLagCriticalAfter, kLagWarnAfter);
  }
}

}  // namespace skep::coordinator
