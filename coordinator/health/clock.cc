#include "coordinator/health/clock.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "common/reasons/health.h"
#include "common/strings.h"

namespace skep::coordinator {
namespace {

/// Raft and leases tolerate a few seconds.
constexpr Duration kCriticalClockOffset{5'000};
/// A sample that was delayed makes its clock seem behind, so only a large difference counts.
constexpr Duration kMaxClockDifference = std::chrono::minutes(2);

/// Returns how far the node's clock is ahead of the coordinator's.
std::optional<Duration> clock_lead(const NodeState& node, Now now) {
  if (node.phase != Phase::Online || !node.health || !node.health->time) return std::nullopt;
  return *node.health->time + (now.tick - node.history.sample_at) - now.utc;
}

/// Between two, the one that is closer to the coordinator's clock counts.
Duration median_lead(const PolicyInput& input) {
  std::vector<Duration> leads{Duration{0}};
  for (const NodeState& node : input.fleet.nodes) {
    if (const auto lead = clock_lead(node, input.now)) leads.push_back(*lead);
  }
  std::ranges::sort(leads);
  const Duration lower = leads[(leads.size() - 1) / 2];
  const Duration upper = leads[leads.size() / 2];
  return abs(lower) <= abs(upper) ? lower : upper;
}

std::string format_roughly(Duration time) {
  using std::chrono::days, std::chrono::hours, std::chrono::minutes, std::chrono::round;
  if (time >= days(2)) return plural(round<days>(time).count(), "day");
  if (time >= hours(2)) return plural(round<hours>(time).count(), "hour");
  return plural(round<minutes>(time).count(), "minute");
}

Explanation explain_wrong_clock(const NodeId& node) {
  const std::string ssh = "skep ssh " + node.value + " -- ";
  return {.cause =
              "The clock was set by hand, or follows a wrong time server. The node may reject "
              "certificates. Its NOW() is wrong.",
          .fix = {ssh + "chronyc makestep",
                  "Without chrony: " + ssh + "systemctl restart systemd-timesyncd"}};
}

}  // namespace

void check_clock(const PolicyInput& input, const NodeState& node, Conditions& conditions) {
  if (node.phase != Phase::Online || !node.health) return;
  const auto lead = clock_lead(node, input.now);
  const Duration difference = lead ? *lead - median_lead(input) : Duration{0};
  if (abs(difference) > kMaxClockDifference) {
    const std::string message =
        fmt::format("the clock is {} {} the others", format_roughly(abs(difference)),
                    difference > Duration{0} ? "ahead of" : "behind");
    conditions.add(Reason::ClockSkew, message, Grade::Severe).explanation =
        explain_wrong_clock(node.name);
  } else if (const Duration offset = node.health->clock_offset; abs(offset) > kMaxClockOffset) {
    conditions.add(Reason::ClockSkew, fmt::format("the clock is off by {} ms", offset.count()),
                   severe_if(abs(offset) > kCriticalClockOffset));
  }
}

}  // namespace skep::coordinator
