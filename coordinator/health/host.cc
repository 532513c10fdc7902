#include "coordinator/health/host.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "common/time.h"
#include "coordinator/config/limits.h"
#include "coordinator/model/limits.h"

namespace skep::coordinator {
namespace {

constexpr Duration kLostCritical{30'000};

constexpr Duration kFullWarns{std::chrono::hours(24)};
constexpr Duration kFullCritical{std::chrono::hours(4)};
/// galera.md 4.2, I2: beyond 85 % nothing else is taken out.
constexpr std::uint32_t kVolumeWarns = 85;
constexpr std::uint32_t kVolumeCritical = 95;
/// Raft and leases bear seconds, certificates minutes.
constexpr Duration kClockCritical{5'000};
constexpr Duration kClockHolds{30'000};
/// The agent looks at that every few minutes, and after a boot the first answer takes some.
constexpr Duration kClockUnkept{15 * 60'000};
constexpr Duration kCertificateCritical{std::chrono::hours(24 * 7)};
/// An engine is asked every 30 s: one that was being restarted then answers the next look.
constexpr Duration kEngineWarns{35'000};
constexpr Duration kEngineCritical{65'000};
/// Words of drift shown of one node.
constexpr std::size_t kDriftShown = 8;

/// "14:00 UTC on 2026-11-25": the hour in which it will be full.
std::string hour(Utc at) {
  const std::string text = rfc3339(at);
  return text.substr(11, 2) + ":00 UTC on " + text.substr(0, 10);
}

void look_at_volumes(const protocol::Health& health, const Trend& trend, Now now,
                     Conditions& found) {
  for (const auto& [name, percent] : health.disk_percent) {
    if (percent < kVolumeWarns) continue;
    const std::string words = fmt::format("volume {} is {} % full", name, percent);
    if (percent >= kVolumeCritical) {
      found.alarm(Reason::VolumeAlmostFull, words).subject = name;
    } else {
      found.warn(Reason::VolumeAlmostFull, words).subject = name;
    }
  }
  for (const auto& [name, volume] : health.volumes) {
    const auto left = trend.full_in(name);
    if (!left || *left > kFullWarns) continue;
    const std::string words = fmt::format("volume {} fills up and will be full by {}", name,
                                          hour(now.utc + *left + std::chrono::hours(1)));
    if (*left <= kFullCritical) {
      found.alarm(Reason::VolumeFillingUp, words).subject = name;
    } else {
      found.warn(Reason::VolumeFillingUp, words).subject = name;
    }
  }
}

void look_at_time(const protocol::Health& health, Conditions& found) {
  const Duration off = std::chrono::abs(health.clock_offset);
  if (off <= kClocksApart) return;
  const std::string words = fmt::format("its clock is {} ms off", health.clock_offset.count());
  if (off > kClockCritical) {
    found.alarm(Reason::ClockSkew, words, kClockHolds, Duration{0});
  } else {
    found.warn(Reason::ClockSkew, words, kClockHolds);
  }
}

/// In a virtual machine without a time server nothing else would tell that it drifts.
void look_at_its_keeper(const NodeState& node, Conditions& found) {
  const RoomSeen* time = node.room(protocol::reconciler::kTime);
  const bool looked = time != nullptr && time->report.state == protocol::RoomState::Proved;
  if (!looked || time->report.found.time.offset) return;
  found.warn(Reason::ClockUnsynchronized,
             "no time server answers: how far its clock is off is not known", kClockUnkept);
}

void look_at_certificate(const NodeState& node, const Record& record, Now now, Conditions& found) {
  const auto until = record.find(fact::kCertificateExpiry.of(node.name));
  if (!until) return;
  const Duration left = *until - now.utc;
  if (left > kCertificateWarns) return;
  const std::string date = rfc3339(*until).substr(0, 10);
  const std::string words =
      (left <= Duration{0} ? "its certificate expired on " : "its certificate expires on ") + date +
      "; `skep up` gives it another";
  if (left <= kCertificateCritical) {
    found.alarm(Reason::CertificateExpiring, words);
  } else {
    found.warn(Reason::CertificateExpiring, words);
  }
}

}  // namespace

void look_at_ground(const NodeState& node, const Trend& trend, const Record& record, Now now,
                    Conditions& found) {
  look_at_certificate(node, record, now, found);
  if (node.refused) found.alarm(Reason::OperatorRequired, node.refused->message);
  // Lost, or what the provider has said of its machine since.
  const bool silent = node.heard && now.tick - *node.heard > kLostAfter;
  if (node.phase == Phase::Lost || silent) {
    found.alarm(Reason::AgentSilent,
                "its agent is silent: the host, its network or the agent is down", kLostCritical,
                Duration{0});
    return;
  }
  if (!node.health) return;
  const protocol::Health& health = *node.health;
  if (!health.engine_fault.empty()) {
    found.alarm(Reason::DockerCannotStartContainers,
                "its engine answers and starts nothing: " + health.engine_fault);
  } else if (!health.engine_answers) {
    found.alarm(Reason::DockerUnresponsive, "its engine does not answer", kEngineCritical,
                kEngineWarns);
  }
  look_at_volumes(health, trend, now, found);
  look_at_time(health, found);
  look_at_its_keeper(node, found);
  for (std::size_t i = 0; i < std::min(health.drift.size(), kDriftShown); ++i) {
    const std::string& drift = health.drift[i];
    found.warn(Reason::DriftDetected, "changed by hand: " + drift).subject = drift;
  }
}

}  // namespace skep::coordinator
