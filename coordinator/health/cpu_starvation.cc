#include "coordinator/health/cpu_starvation.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string>

#include "common/machine_name.h"
#include "common/reasons/health.h"
#include "coordinator/health/database.h"

namespace skep::coordinator {
namespace {

constexpr std::uint32_t kStarvedPercent = 50;
/// Below this many recent commits, the delays do not add up to a problem.
constexpr std::uint64_t kMinDelayedCommits = 10;
/// After this many samples, the kernel's average no longer reflects the member's start.
constexpr std::uint32_t kSettledSamples = 10;

}  // namespace

void check_cpu_starvation(const Fleet& fleet, const NodeState& node, Conditions& conditions) {
  const protocol::Workload* own = current_workload(node);
  const std::uint32_t stalled = own != nullptr ? own->cpu_stall_percent.value_or(0) : 0;
  if (stalled < kStarvedPercent || node.health->good_samples < kSettledSamples) return;
  if (node.health->backup && node.health->backup->job) return;  // It has more to do than others.
  bool delays_busier_member = false;
  std::uint32_t others_stalled = 0;
  for (const NodeState& other : fleet.nodes) {
    const protocol::Workload* peer = current_workload(other);
    if (other.name == node.name || peer == nullptr || !peer->cpu_stall_percent) continue;
    others_stalled = std::max(others_stalled, *peer->cpu_stall_percent);
    if (peer->recent.commits > std::max(own->recent.commits, kMinDelayedCommits) &&
        peer->recent.queries > own->recent.queries) {
      delays_busier_member = true;
    }
  }
  if (!delays_busier_member || others_stalled > stalled / 2) return;
  const std::string& machine = node.name.value;
  Condition& condition = conditions.warn(
      Reason::MemberSlow,
      fmt::format("MariaDB waits for the CPU {} % of the time, which delays the cluster's commits",
                  stalled));
  condition.explanation = {
      .cause =
          "Each commit waits until all members have received it. A CPU limit or another "
          "process keeps this member from running.",
      .evidence = {fmt::format("the other members wait at most {} % of the time", others_stalled)},
      .fix = {"skep ssh " + machine + " -- top -b -n 1  # look for other busy processes",
              "skep replace " + configured_name(node.name).value +
                  "  # if the machine itself is at fault"}};
}

}  // namespace skep::coordinator
