#include "coordinator/health/reports.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <string>

#include "common/reasons/health.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/maintenance/pause.h"

namespace skep::coordinator {
namespace {

/// At least two attempts of every probe.
constexpr Duration kMaxReportAge{90'000};
/// A scan of many tables takes minutes, is followed by a pause, and waits for DDL to end.
constexpr Duration kMaxCatalogAge = std::chrono::minutes(20);
/// Bounds the conditions that a faulty agent can cause.
constexpr std::size_t kMaxFailingProbes = 16;

/// Returns about how long the member has been serving without interruption. No report is due until
/// then, and each sample stands for one heartbeat.
Duration serving_time(const protocol::Health& health) {
  return health.good_samples * kHeartbeatInterval;
}

/// Returns the parts that are overdue, with the agent's error if it has sent one.
std::map<std::string, std::string> overdue_parts(const NodeState& node) {
  const protocol::Health& health = *node.health;
  std::map<std::string, std::string> parts;
  for (const auto& probe : health.failing_probes | std::views::take(kMaxFailingProbes)) {
    if (probe.duration >= kMaxReportAge) parts.emplace(probe.name, probe.error);
  }
  const Duration serving = serving_time(health);
  if (serving < kMaxReportAge) return parts;
  if (health.routing.members.empty()) parts.try_emplace("routing");
  if (health.disk_percent.empty()) parts.try_emplace("disk");
  if (node.arbitrator) return parts;
  const auto& sentinel = health.galera.sentinel;
  if (!sentinel || sentinel->age >= kMaxReportAge) parts.try_emplace("sentinel");
  if (serving >= kMaxCatalogAge && (!health.catalog || health.catalog->age >= kMaxCatalogAge))
    parts.try_emplace("catalog");
  return parts;
}

std::string describe_blind_spot(const std::string& part) {
  if (part == "sentinel")
    return "The member cannot complete Skep's test write and causal read. Usually all commits are "
           "waiting, for example for a long ALTER TABLE.";
  if (part == "routing") return "The node's proxy may not follow a change of the writer.";
  if (part == "catalog") return "The member's accounts and schemas are not being compared.";
  return "The agent's probe fails or hangs, so Skep would miss a problem in this area.";
}

Explanation explain_missing_report(const NodeId& node, const std::string& part,
                                   const std::string& error) {
  Explanation explanation{
      .cause = describe_blind_spot(part),
      .fix = {"skep top  # look for a statement that blocks the others",
              fmt::format("skep ssh {} -- journalctl -u skep-agent -n 50", node.value)}};
  if (!error.empty()) explanation.evidence = {error};
  return explanation;
}

}  // namespace

void check_reports(const NodeState& node, Conditions& conditions) {
  if (node.phase == Phase::Lost || node.phase == Phase::Refused) return;
  if (node.phase != Phase::Online) {
    const char* state = node.last_seen ? "is not connected: " : "has not connected yet: ";
    conditions.add(Reason::NoHealthSample, std::string("the agent ") + state + node.phase_message);
    return;
  }
  // A sample from before the agent connected may be from a previous boot.
  if (node.history.samples == 0 || !node.health) {
    conditions.add(Reason::NoHealthSample, "waiting for the agent's first health sample");
    return;
  }
  for (const auto& [part, error] : overdue_parts(node)) {
    Condition& condition =
        conditions.add(Reason::ReportMissing, "the agent has no recent " + part + " report");
    condition.subject = part;
    condition.explanation = explain_missing_report(node.name, part, error);
  }
}

void check_backup_reports(const PolicyInput& input, Conditions& conditions) {
  if (!input.config.backup.enabled || current_node_operation(input.state) != nullptr) return;
  NodeId expected;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || !node.health || node.arbitrator) continue;
    const auto& status = node.health->backup;
    if (status && (status->is_backup_node || !status->problems.empty())) return;
    if (serving_time(*node.health) >= kMaxReportAge && !is_paused(input.state, node.name))
      expected = node.name;
  }
  if (expected.empty()) return;
  Condition& condition = conditions.add(
      Reason::ReportMissing, "no node reports that it is making the backups", Grade::Mild);
  condition.subject = "backup";
  condition.explanation = {
      .cause = "Backups may not be made, and binlogs not archived.",
      .fix = {"skep logs " + expected.value + " --container backup",
              "skep ssh " + expected.value + " -- systemctl restart skep-backup"}};
}

}  // namespace skep::coordinator
