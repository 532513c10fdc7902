#include "coordinator/health/flow_control.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "common/machine_name.h"
#include "common/reasons/health.h"
#include "common/strings.h"
#include "coordinator/health/database.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {
namespace {

// Finds a member that is denied CPU time. Such a member is late to acknowledge write sets, which
// delays every commit without any flow control (agent/workload/README.md).

constexpr std::uint32_t kStarvedPercent = 50;
/// Below this many recent commits, the delays do not add up to a problem.
constexpr std::uint64_t kMinDelayedCommits = 10;
/// After this many samples, the kernel's average no longer reflects the member's start.
constexpr std::uint32_t kSettledSamples = 10;

/// Adds Reason::MemberSlow if `node` waits for the CPU most of the time, and much longer than the
/// other members although it is not the busiest one.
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

/// Four probe intervals. A single pause of a few seconds touches fewer.
constexpr Duration kMinRequestingTime{7'500};
/// Fractions of the time for which writes are paused.
constexpr double kSlowMemberPause = 0.05;
constexpr double kOverloadPause = 0.10;
/// With two data members, only one applies the writer's changes, so it has no peer to compare with.
constexpr double kSlowOnlyReplicaPause = 0.80;
/// The fraction of all pauses that a slow member causes.
constexpr double kSlowMemberShare = 0.85;
/// A member whose receive queue averages this many write sets is near its own limit.
constexpr std::uint32_t kBusyReceiveQueue = 3;
constexpr Duration kOverloadWarnAfter{60'000};

double time_fraction(Duration part, Duration whole) {
  if (whole <= Duration{0}) return 0;
  return std::clamp(std::chrono::duration<double>(part) / whole, 0.0, 1.0);
}

double recently_paused(const protocol::Workload& workload) {
  return time_fraction(workload.recent.paused, workload.recent.period);
}

/// Returns the node's workload if its member keeps requesting flow control, and otherwise null.
const protocol::Workload* requester_workload(const NodeState& node) {
  const protocol::Workload* workload = current_workload(node);
  const bool requests = workload != nullptr && node.health->galera.state == "Synced" &&
                        workload->flow_control.requesting >= kMinRequestingTime;
  return requests ? workload : nullptr;
}

bool is_slow_member(const Fleet& fleet, const NodeState& node) {
  const protocol::Workload* workload = requester_workload(node);
  if (workload == nullptr) return false;
  const protocol::FlowControlShare& own = workload->flow_control;
  if (time_fraction(own.caused, own.paused) < kSlowMemberShare) return false;
  int peers = 0;
  for (const NodeState& other : fleet.nodes) {
    const protocol::Workload* peer = current_workload(other);
    if (other.name == node.name || peer == nullptr || other.health->galera.state != "Synced")
      continue;
    if (peer->flow_control.mean_receive_queue >= kBusyReceiveQueue) return false;
    ++peers;
  }
  return recently_paused(*workload) >= (peers > 1 ? kSlowMemberPause : kSlowOnlyReplicaPause);
}

Explanation explain_slow_member(const NodeState& node, const protocol::Workload& workload) {
  const std::string& name = node.name.value;
  const protocol::FlowControlShare& own = workload.flow_control;
  return {.cause =
              "Galera pauses writes on all members while one of them falls behind. This one is "
              "probably short of CPU time or disk speed, or busy with its own clients.",
          .evidence = {fmt::format("it requested {:.0f} % of the pauses in the last {} s",
                                   100 * time_fraction(own.caused, own.paused),
                                   own.period.count() / 1'000),
                       "its receive queue averaged " + plural(own.mean_receive_queue, "write set") +
                           ", while the other members kept up"},
          .fix = {"skep top  # look for long statements on " + name,
                  "skep ssh " + name + " -- vmstat 1 5  # look for CPU load and I/O wait",
                  "skep replace " + configured_name(node.name).value +
                      "  # if the machine itself is at fault"}};
}

}  // namespace

void check_slow_member(const Fleet& fleet, const NodeState& node, Conditions& conditions) {
  if (!is_slow_member(fleet, node)) return check_cpu_starvation(fleet, node, conditions);
  const protocol::Workload& workload = *current_workload(node);
  const double paused = recently_paused(workload);
  Condition& condition = conditions.warn(
      Reason::MemberSlow, fmt::format("cannot keep up with replication, so flow control pauses the "
                                      "cluster's writes {:.0f} % of the time",
                                      100 * paused));
  condition.explanation = explain_slow_member(node, workload);
}

void check_flow_control(const Fleet& fleet, Conditions& conditions) {
  std::vector<std::string> requesters;
  double paused = 0;
  for (const NodeState& node : fleet.nodes) {
    const protocol::Workload* workload = requester_workload(node);
    if (workload == nullptr) continue;
    if (is_slow_member(fleet, node)) return;
    requesters.push_back(node.name.value);
    paused = std::max(paused, recently_paused(*workload));
  }
  if (paused < kOverloadPause) return;
  Condition& condition = conditions.warn(
      Reason::FlowControlHigh,
      fmt::format("writes arrive faster than the members apply them, so flow control pauses them "
                  "{:.0f} % of the time",
                  100 * paused),
      kOverloadWarnAfter);
  condition.explanation = {
      .cause =
          "No single member is slow. The cluster is at its write capacity, or is applying a "
          "schema change or a large transaction.",
      .evidence = {"flow control is requested by " + join(requesters, ", ")},
      .fix = {"skep top  # find the statements behind the load"}};
}

}  // namespace skep::coordinator
