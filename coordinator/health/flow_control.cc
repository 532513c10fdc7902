#include "coordinator/health/flow_control.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/machine_name.h"
#include "common/reasons/health.h"
#include "common/strings.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/workload.h"
#include "coordinator/model/view/condition.h"
#include "coordinator/policy/maintenance/zone_risk.h"

namespace skep::coordinator {
namespace {

/// Below this many recent commits, the delays do not add up to a problem.
constexpr std::uint64_t kMinDelayedCommits = 10;

// Finds a member that keeps pausing, as a swapping or stuttering machine does. Each commit waits
// for its acknowledgement, so its queue need not grow. A distant member is late too, but that is
// the price of surviving the loss of a site. So the time that distance explains is subtracted
// first.

/// On a LAN, an acknowledgement takes about a millisecond, and a probe about twenty.
constexpr Duration kSlowAcknowledgement{50};
constexpr Duration kLateResponse{200};
constexpr int kLateResponseFactor = 5;
/// A member that waits this much for the CPU, and has the most queries, is only busy.
constexpr std::uint32_t kBusyPercent = 25;
/// Twice the round trips that a probe and an acknowledgement take, which allows for jitter.
constexpr int kProbeRoundTrips = 22;
constexpr int kAcknowledgementRoundTrips = 2;

/// Returns the longest time that any member's messages have recently taken to reach all others.
Duration acknowledgement_time(const Fleet& fleet) {
  Duration longest{0};
  for (const NodeState& node : fleet.nodes) {
    const protocol::Workload* workload = current_workload(node);
    if (workload != nullptr && workload->recent.commits >= kMinDelayedCommits)
      longest = std::max(longest, workload->recent.replication_latency);
  }
  return longest;
}

/// Returns the part of acknowledgement_time() that the distance between the nodes does not explain.
Duration acknowledgement_delay(const Fleet& fleet, Tick now) {
  Duration farthest{0};
  for (const NodeState& node : fleet.nodes) {
    const protocol::RoutingStatus* report = routing_report(node, now);
    if (report == nullptr) continue;
    for (const protocol::MemberVerdict& verdict : report->members)
      farthest = std::max(farthest, verdict.round_trip);
  }
  return acknowledgement_time(fleet) - kAcknowledgementRoundTrips * farthest;
}

/// Returns the least `measure` of the other nodes' verdicts on `member`, or 0 if there is none.
template <typename Measure>
Duration least_for_member(const Fleet& fleet, const NodeId& member, Tick now, Measure measure) {
  std::optional<Duration> least;
  for (const NodeState& node : fleet.nodes) {
    const protocol::RoutingStatus* report = routing_report(node, now);
    if (report == nullptr || node.name == member) continue;
    for (const protocol::MemberVerdict& verdict : report->members) {
      if (verdict.node == member)
        least = std::min<Duration>(std::invoke(measure, verdict), least.value_or(Duration::max()));
    }
  }
  return least.value_or(Duration{0});
}

/// Returns the shortest time in which another node gets an answer from `member`, less the distance.
Duration response_time(const Fleet& fleet, const NodeId& member, Tick now) {
  return least_for_member(fleet, member, now, [](const protocol::MemberVerdict& verdict) {
    return std::max(Duration{0}, verdict.response_time - kProbeRoundTrips * verdict.round_trip);
  });
}

/// Returns the round-trip time between `member` and the node that is nearest to it.
Duration distance_to_nearest(const Fleet& fleet, const NodeId& member, Tick now) {
  return least_for_member(fleet, member, now, &protocol::MemberVerdict::round_trip);
}

bool check_late_member(const PolicyInput& input, const NodeState& node, Conditions& conditions) {
  const Fleet& fleet = input.fleet;
  const Tick now = input.now.tick;
  const protocol::Workload* own = current_workload(node);
  const Duration late = response_time(fleet, node.name, now);
  if (own == nullptr || node.health->galera.state != "Synced" || late < kLateResponse) return false;
  const Duration delay = acknowledgement_delay(fleet, now);
  Duration others{0};
  bool is_busiest = true;
  for (const NodeState& other : fleet.nodes) {
    const protocol::Workload* peer = current_workload(other);
    if (other.name == node.name || peer == nullptr) continue;
    others = std::max(others, response_time(fleet, other.name, now));
    is_busiest = is_busiest && own->recent.queries > peer->recent.queries;
  }
  const bool is_busy = is_busiest && own->cpu_stall_percent.value_or(100) >= kBusyPercent;
  if (delay < kSlowAcknowledgement || late < kLateResponseFactor * others || is_busy) return false;
  const std::string message =
      fmt::format("responds late, so each commit in the cluster waits about {} ms",
                  acknowledgement_time(fleet).count());
  conditions.add(Reason::MemberSlow, message).explanation = {
      .cause =
          "Each commit waits until all members have received it. This one keeps pausing: it "
          "swaps, its hypervisor is overloaded, or its network loses packets.",
      .evidence = {fmt::format(
          "distance apart, it answers a probe in {} ms, and the other members in at most {} ms",
          late.count(), others.count())},
      .fix = with_ejection(
          input, node.name,
          {"skep ssh " + node.name.value + " -- vmstat 1 5  # look for swapping and stolen time"})};
  return true;
}

// Finds a member that is denied CPU time. Such a member is late to acknowledge write sets, which
// delays every commit without any flow control (agent/workload/README.md).

/// After this many samples, the kernel's average no longer reflects the member's start.
constexpr std::uint32_t kSettledSamples = 10;

/// Adds Reason::MemberSlow if `node` waits for the CPU most of the time, and much longer than the
/// other members although it is not the busiest one.
void check_cpu_starvation(const PolicyInput& input, const NodeState& node, Conditions& conditions) {
  const protocol::Workload* own = current_workload(node);
  const std::uint32_t stalled = own != nullptr ? own->cpu_stall_percent.value_or(0) : 0;
  if (stalled < kStarvedPercent || node.health->good_samples < kSettledSamples) return;
  if (node.health->backup && node.health->backup->job) return;  // It has more to do than others.
  bool delays_busier_member = false;
  std::uint32_t others_stalled = 0;
  for (const NodeState& other : input.fleet.nodes) {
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
  Condition& condition = conditions.add(
      Reason::MemberSlow,
      fmt::format("MariaDB waits for the CPU {} % of the time, which delays the cluster's commits",
                  stalled));
  condition.explanation = {
      .cause =
          "Each commit waits until all members have received it. A CPU limit or another "
          "process keeps this member from running.",
      .evidence = {fmt::format("the other members wait at most {} % of the time", others_stalled)},
      .fix = with_ejection(
          input, node.name,
          {"skep ssh " + machine + " -- top -b -n 1  # look for other busy processes"})};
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

Explanation explain_slow_member(const PolicyInput& input, const NodeState& node,
                                const protocol::Workload& workload) {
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
          .fix = with_ejection(
              input, node.name,
              {"skep top  # look for long statements on " + name,
               "skep ssh " + name + " -- vmstat 1 5  # look for CPU load and I/O wait"})};
}

}  // namespace

std::vector<std::string> with_ejection(const PolicyInput& input, const NodeId& node,
                                       std::vector<std::string> fix) {
  const std::string name = configured_name(node).value;
  const std::string risk = describe_zone_risk(galera_voters(input), node);
  fix.insert(fix.begin(), "skep eject " + name + "  # do without it for now, " +
                              (risk.empty() ? "with less redundancy" : "but then " + risk));
  fix.push_back("skep replace " + name + "  # if the machine itself is at fault");
  return fix;
}

void check_slow_member(const PolicyInput& input, const NodeState& node, Conditions& conditions) {
  if (!is_slow_member(input.fleet, node)) {
    if (!check_late_member(input, node, conditions)) check_cpu_starvation(input, node, conditions);
    return;
  }
  const protocol::Workload& workload = *current_workload(node);
  const double paused = recently_paused(workload);
  Condition& condition = conditions.add(
      Reason::MemberSlow, fmt::format("cannot keep up with replication, so flow control pauses the "
                                      "cluster's writes {:.0f} % of the time",
                                      100 * paused));
  condition.explanation = explain_slow_member(input, node, workload);
}

void check_distant_member(const PolicyInput& input, const NodeState& node, Conditions& conditions) {
  constexpr Duration kFarRoundTrip{20};
  const Duration own = distance_to_nearest(input.fleet, node.name, input.now.tick);
  const Duration wait = acknowledgement_time(input.fleet);
  if (own < kFarRoundTrip || wait < kSlowAcknowledgement) return;
  const std::string& zone = find_in_roster(input.config.nodes, node.name)->zone;
  if (std::ranges::count(input.config.nodes, zone, &NodeConfig::zone) == 1) return;
  const bool is_only_one = std::ranges::all_of(input.fleet.nodes, [&](const NodeState& other) {
    return &other == &node ||
           distance_to_nearest(input.fleet, other.name, input.now.tick) < kFarRoundTrip;
  });
  if (!is_only_one) return;
  const std::string message =
      fmt::format("is {} ms away from the other nodes, so each commit waits about {} ms",
                  own.count(), wait.count());
  conditions.add(Reason::MemberDistant, message).explanation = {
      .cause =
          "Each commit waits until all members have received it. This one is at another site, or "
          "its link is congested. It is not slow itself, so Skep does not eject it.",
      .fix = {"If it is meant to be far away, give it a zone of its own, and run `skep up`.",
              "Otherwise look at its network."}};
}

bool are_commits_held_back(const Fleet& fleet, Tick now) {
  constexpr double kHarmfulPause = 0.25;
  return acknowledgement_delay(fleet, now) >= kSlowAcknowledgement ||
         std::ranges::any_of(fleet.nodes, [](const NodeState& node) {
           const protocol::Workload* workload = current_workload(node);
           return workload != nullptr && recently_paused(*workload) >= kHarmfulPause;
         });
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
  Condition& condition = conditions.add(
      Reason::FlowControlHigh,
      fmt::format("writes arrive faster than the members apply them, so flow control pauses them "
                  "{:.0f} % of the time",
                  100 * paused));
  condition.explanation = {
      .cause =
          "No single member is slow. The cluster is at its write capacity, or is applying a "
          "schema change or a large transaction.",
      .evidence = {"flow control is requested by " + join(requesters, ", ")},
      .fix = {"skep top  # find the statements behind the load"}};
}

}  // namespace skep::coordinator
