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
constexpr double kPausedWarns = 0.01;
constexpr double kPausedCritical = 0.10;
constexpr double kConflictsWarn = 0.01;
constexpr double kConflictsCritical = 0.05;
/// Right after a transfer 4,439 waited, and it was well (galera.md 6.2): only what holds counts.
constexpr std::uint32_t kQueueWarns = 100;
constexpr std::uint32_t kQueueCritical = 1'000;
constexpr Duration kQueueHolds{60'000};
constexpr std::uint32_t kSendQueueWarns = 500;  // thousandths
constexpr std::uint32_t kSendQueueCritical = 5'000;
/// Microseconds; evs.suspect_timeout is 5 s, a fifth of it is near.
constexpr std::uint32_t kLatencyWarns = 100'000;
constexpr std::uint32_t kLatencyCritical = 1'000'000;
constexpr Duration kBehindWarns{30'000};
constexpr Duration kBehindCritical{120'000};
/// What a member is away for a restart; twice that must be in the others' gcache.
constexpr Duration kRestartTakes{60'000};

using protocol::GaleraSample;

std::string mib_of(Bytes bytes) {
  return fmt::format("{} MiB", bytes.count >> 20U);
}

std::string percent(double share) {
  return fmt::format("{:.1f} %", share * 100);
}

std::string seconds(Duration duration) {
  return fmt::format("{} s", duration.count() / 1'000);
}

/// No SQL answers: it is alive if its files grow or its programs run.
void look_at_silence(const GaleraSample& sample, Conditions& found) {
  const protocol::GaleraTransfer& transfer = sample.transfer;
  if (transfer.under_way && transfer.still < kTransferStill) {
    return found.note(Reason::TransferInProgress,
                      fmt::format("receives the data: {}, which grew {} ago",
                                  mib_of(transfer.bytes), seconds(transfer.still)));
  }
  if (transfer.under_way) {
    found.alarm(Reason::TransferStalled,
                fmt::format("its state transfer has stood still at {} for {}",
                            mib_of(transfer.bytes), seconds(transfer.still)),
                kTransferStill, Duration{0});
    return;
  }
  found.alarm(
      Reason::MemberUnresponsive,
      "its database runs and does not answer" +
          (sample.phase == protocol::GaleraPhase::None ? "" : " (" + describe_phase(sample) + ")"),
      kSilentCritical, kSilentWarns);
}

void look_at_state(const GaleraSample& sample, Conditions& found) {
  // In an IST it is not ready, and may say non-Primary in the midst of a Primary (seen).
  const bool joins = sample.state.starts_with("Joining");
  if (sample.cluster_status != "Primary" && !joins) {
    found.alarm(Reason::MemberNotPrimary, "its component is " + sample.cluster_status, kOneRecheck);
    return;
  }
  if (!sample.ready && !joins) {
    found.alarm(Reason::WsrepNotReady, "Primary, but wsrep_ready is OFF", kNotReady);
  }
  if (sample.state == "Synced") return;
  const std::string words =
      "its member is " + sample.state +
      (sample.phase == protocol::GaleraPhase::None ? "" : ": " + describe_phase(sample));
  // A donor answers; what it gives takes as long as the data are large.
  found.alarm(Reason::MemberNotSynced, words, kTransferLongest);
}

void look_at_history(const GaleraSample& sample, const Expected& expected, Conditions& found) {
  if (expected.state_uuid.empty() || sample.state_uuid == expected.state_uuid) return;
  if (sample.cluster_status != "Primary" && sample.state_uuid == protocol::kZeroUuid) return;
  // A joiner that has yet to name one (galera.md 1.5).
  if (sample.state != "Synced" && sample.state_uuid.empty()) return;
  found.alarm(Reason::MemberUuidMismatch, "state UUID " + sample.state_uuid +
                                              " is not the pinned " + expected.state_uuid +
                                              ": another history");
}

void look_at_load(const GaleraSample& sample, const Trend& trend, Conditions& found) {
  const protocol::GaleraLoad& load = sample.load;
  if (const auto paused = trend.paused(); paused && *paused > kPausedWarns) {
    const std::string words = "flow control paused it " + percent(*paused) + " of the last minutes";
    if (*paused > kPausedCritical) {
      found.alarm(Reason::FlowControlHigh, words);
    } else {
      found.warn(Reason::FlowControlHigh, words);
    }
  }
  if (const auto conflicts = trend.conflicts(); conflicts && *conflicts > kConflictsWarn) {
    const std::string words = percent(*conflicts) + " of the write sets met a conflict";
    if (*conflicts > kConflictsCritical) {
      found.alarm(Reason::ConflictRateHigh, words);
    } else {
      found.warn(Reason::ConflictRateHigh, words);
    }
  }
  if (load.receive_queue > kQueueCritical && trend.queue_grows()) {
    found.alarm(Reason::ReceiveQueueLong,
                fmt::format("{} write sets wait to be applied, and more with each "
                            "look",
                            load.receive_queue),
                kQueueHolds, Duration{0});
  } else if (load.receive_queue > kQueueWarns) {
    found.warn(Reason::ReceiveQueueLong,
               fmt::format("{} write sets wait to be applied", load.receive_queue), kTrendWindow);
  }
  if (load.send_queue_milli > kSendQueueWarns) {
    const std::string words =
        fmt::format("{:.0f} write sets wait to be sent", load.send_queue_milli / 1e3);
    if (load.send_queue_milli > kSendQueueCritical) {
      found.alarm(Reason::SendQueueLong, words, kTrendLeast);
    } else {
      found.warn(Reason::SendQueueLong, words, kTrendLeast);
    }
  }
  if (load.latency_us > kLatencyWarns) {
    const std::string words =
        fmt::format("the slowest message of the group took {} ms", load.latency_us / 1'000);
    if (load.latency_us > kLatencyCritical) {
      found.alarm(Reason::ReplicationLatencyHigh, words, kTrendWindow, kTrendLeast);
    } else {
      found.warn(Reason::ReplicationLatencyHigh, words, kTrendLeast);
    }
  }
}

/// Who gives a copy, or was desynced for a backup, may fall behind; what it has yet to apply then
/// keeps it from serving for as long again.
void look_at_donor(const GaleraSample& sample, Conditions& found) {
  const std::uint32_t queue = sample.load.receive_queue;
  if (queue <= kQueueWarns) return;
  found.warn(Reason::DonorQueueLong,
             fmt::format("{} write sets wait to be applied while it is {}", queue, sample.state),
             kTrendWindow);
}

/// What the others would still have for it, were it away for a restart.
void look_at_window(const GaleraSample& sample, const Trend& trend, Conditions& found) {
  const auto rate = trend.write_sets();
  if (!rate || sample.load.cached_downto <= 0) return;
  const auto kept = static_cast<double>(sample.last_committed - sample.load.cached_downto);
  const double needed = *rate * 2 * static_cast<double>(kRestartTakes.count()) / 1'000;
  if (kept >= needed) return;
  found.warn(Reason::GcacheTooSmall,
             fmt::format("its gcache holds {:.0f} s of writes: a restart elsewhere would need a "
                         "whole state transfer",
                         kept / *rate),
             kTrendWindow);
}

}  // namespace

void check_set_aside_data(const NodeState& node, Conditions& found) {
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
  const bool fits = message.size() + command.size() <= kConditionWords;
  found.alarm(Reason::InconsistentDataSetAside, fits ? message + command : message);
}

void look_at_member(const NodeState& node, const Trend& trend, const Membership& members,
                    const Expected& expected, Conditions& found) {
  if (!node.health) return;
  const GaleraSample& sample = node.health->galera;
  if (!sample.fault.empty()) found.alarm(Reason::MemberStartFailed, sample.fault);
  if (!sample.container_running) {
    found.alarm(Reason::MemberDown, "its database does not run", kGoneCritical, Duration{0});
    return;
  }
  if (!sample.answered) return look_at_silence(sample, found);
  // Its agent speaks on, while what looks at the member hangs: on a disk that does not answer, say.
  if (node.health->age > kLookOld) {
    found.alarm(Reason::MemberProbeStale,
                "its agent speaks, and cannot look at its database any more", kLookOld,
                Duration{0});
  }
  look_at_history(sample, expected, found);
  look_at_state(sample, found);
  if (sample.cluster_status != "Primary") return;
  if (sample.state.starts_with("Donor")) return look_at_donor(sample, found);
  look_at_load(sample, trend, found);
  look_at_window(sample, trend, found);
  const std::int64_t behind = members.best - sample.last_committed;
  if (behind > kBehindMost) {
    found.alarm(Reason::MemberLagging, fmt::format("{} write sets behind the best member", behind),
                kBehindCritical, kBehindWarns);
  }
}

}  // namespace skep::coordinator
