#include "coordinator/health/host.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "common/explanation.h"
#include "common/reasons/agent.h"
#include "common/reasons/certificates.h"
#include "common/reasons/docker.h"
#include "common/reasons/health.h"
#include "common/reasons/storage.h"
#include "common/time.h"
#include "coordinator/model/limits.h"

namespace skep::coordinator {
namespace {

constexpr Duration kTimeToFullWarning{std::chrono::hours(24)};
constexpr Duration kLongTermTimeToFullWarning{std::chrono::weeks(2)};
constexpr Duration kTimeToFullCritical{std::chrono::hours(4)};
/// The threshold is from galera.md 4.2, I2.
constexpr std::uint32_t kVolumeWarningPercent = 85;
constexpr std::uint32_t kVolumeCriticalPercent = 95;
constexpr std::size_t kMaxDriftConditions = 8;

/// Rounds down to the hour, as in "14:00 UTC on 2026-11-25".
std::string format_hour(Utc at) {
  const std::string text = format_rfc3339(at);
  return text.substr(11, 2) + ":00 UTC on " + text.substr(0, 10);
}

void check_volumes(const protocol::Health& health, const Trend& trend, Now now,
                   Conditions& conditions) {
  for (const auto& [name, percent] : health.disk_percent) {
    if (percent < kVolumeWarningPercent) continue;
    const std::string message = fmt::format("volume {} is {} % full", name, percent);
    const Grade grade = severe_if(percent >= kVolumeCriticalPercent);
    conditions.add(Reason::VolumeAlmostFull, message, grade).subject = name;
  }
  for (const auto& [name, volume] : health.volumes) {
    auto left = trend.time_until_full(name);
    if (!left || *left > kTimeToFullWarning) left = trend.long_term_time_until_full(name);
    if (!left || *left > kLongTermTimeToFullWarning) continue;
    const std::string message = fmt::format("volume {} is filling up and will be full by {}", name,
                                            format_hour(now.utc + *left + std::chrono::hours(1)));
    const Grade grade = severe_if(*left <= kTimeToFullCritical);
    conditions.add(Reason::VolumeFillingUp, message, grade).subject = name;
  }
}

void check_preconditions(const protocol::Health& health, Conditions& conditions) {
  for (const protocol::UnmetPrecondition& unmet : health.preconditions.unmet) {
    if (unmet.repairing) {
      conditions.relay(unmet.reason, unmet.message + "; repairing", Severity::Info);
      continue;
    }
    const Severity severity =
        unmet.prevents == protocol::Prevents::Restart ? Severity::Critical : Severity::Warning;
    conditions.relay(unmet.reason, unmet.message, severity).explanation = unmet.explanation;
  }
}

/// A reconciler that is ready has a reason only if the node works in spite of a problem.
void check_reconciler_warnings(const NodeState& node, Conditions& conditions) {
  for (const auto& [name, reconciler] : node.reconcilers) {
    const protocol::Report& report = reconciler.report;
    if (report.state != protocol::ReconcilerState::Ready || report.reason == Reason::None) continue;
    if (report.reason == Reason::DriftNotRepaired) continue;  // Reported as DriftDetected.
    if (report.reason == Reason::AwaitingCertificate || report.reason == Reason::SwarmCaRotating) {
      conditions.relay(report.reason, report.message, Severity::Info);
    } else {
      conditions.relay(report.reason, report.message, Severity::Warning).explanation =
          report.explanation;
    }
  }
}

/// The node can only wait, so it would otherwise look like any other whose member is down.
void check_disk_lock(const NodeState& node, Conditions& conditions) {
  const ReconcilerStatus* encryption = node.reconciler(protocol::reconciler::kEncryption);
  if (encryption == nullptr || encryption->report.reason != Reason::DiskLocked) return;
  const protocol::Report& report = encryption->report;
  conditions.relay(report.reason, report.message, Severity::Warning).explanation =
      report.explanation;
}

/// Without a time server, nothing else would reveal that the clock drifts.
void check_time_sync(const NodeState& node, Conditions& conditions) {
  const ReconcilerStatus* time = node.reconciler(protocol::reconciler::kTime);
  const bool verified = time != nullptr && time->report.state == protocol::ReconcilerState::Ready;
  if (!verified || time->report.findings.time.offset) return;
  conditions.add(Reason::ClockUnsynchronized,
                 "no time server is reachable, so the clock may be wrong");
}

}  // namespace

void check_host_in_maintenance(const NodeState& node, const Trend& trend, Now now,
                               Conditions& conditions) {
  if (node.phase != Phase::Online || !node.health) return;
  // An operation may restart Docker, but a lasting hang is not part of its plan.
  if (!node.health->engine_responsive)
    conditions.add(Reason::DockerUnresponsive, "Docker is not responding", Grade::Mild);
  check_volumes(*node.health, trend, now, conditions);
}

void check_host_health(const NodeState& node, const Trend& trend, Now now, Conditions& conditions) {
  if (node.refused) conditions.add(Reason::OperatorRequired, one_line(*node.refused));
  // The phase may have moved on from Lost, if the provider has since reported on the machine.
  const bool silent = node.last_seen && now.tick - *node.last_seen > kAgentSilenceTimeout;
  if (node.phase == Phase::Lost || silent) {
    conditions.add(Reason::AgentSilent,
                   "the agent is not responding; the host, its network or the agent is down");
    return;
  }
  if (!node.health) return;
  const protocol::Health& health = *node.health;
  if (!health.engine_fault.empty()) {
    conditions.add(Reason::DockerCannotStartContainers,
                   "Docker responds but cannot start containers: " + health.engine_fault);
  }
  if (!health.engine_responsive)
    conditions.add(Reason::DockerUnresponsive, "Docker is not responding");
  check_preconditions(health, conditions);
  check_volumes(health, trend, now, conditions);
  check_reconciler_warnings(node, conditions);
  check_disk_lock(node, conditions);
  check_time_sync(node, conditions);
  for (std::size_t i = 0; i < std::min(health.drift.size(), kMaxDriftConditions); ++i) {
    const std::string& drift = health.drift[i];
    conditions.add(Reason::DriftDetected, "changed outside of Skep: " + drift).subject = drift;
  }
}

}  // namespace skep::coordinator
