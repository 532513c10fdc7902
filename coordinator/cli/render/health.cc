#include "coordinator/cli/render/health.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/json.h"
#include "common/strings.h"
#include "coordinator/model/json_output.h"
#include "coordinator/model/status_summary.h"

namespace skep::coordinator {
namespace {

Color severity_color(Severity severity) {
  if (severity == Severity::Critical) return Color::Bad;
  return severity == Severity::Warning ? Color::Warning : Color::Good;
}

bool accepts_queries(const NodeView& node) {
  if (node.condition != NodeCondition::None || !node.health) return false;
  const protocol::GaleraSample& sample = node.health->galera;
  return sample.answered && sample.ready && sample.cluster_status == "Primary";
}

bool is_starting_member(const NodeView& node) {
  if (!node.health || !node.health->galera.container_running) return false;
  const protocol::GaleraPhase phase = node.health->galera.phase;
  return phase != protocol::GaleraPhase::None && phase != protocol::GaleraPhase::Unresponsive;
}

}  // namespace

std::string node_status_text(const View& view, const NodeView& node, const Style& style) {
  if (node.why.reason == Reason::NodeInMaintenance)
    return paint(style, Color::Warning, "in maintenance");
  switch (node.condition) {
    case NodeCondition::Lost:
      return paint(style, Color::Bad, "lost");
    case NodeCondition::Refused:
      return paint(style, Color::Bad, "blocked");
    case NodeCondition::Stopped:
      return paint(style, Color::Warning, "stopped");
    case NodeCondition::Paused:
      return paint(style, Color::Warning, "paused");
    case NodeCondition::None:
      break;
  }
  if (serves_clients(node)) return paint(style, Color::Good, "serving");
  if (accepts_queries(node)) return paint(style, Color::Warning, "degraded");
  if (is_starting_member(node)) return paint(style, Color::Warning, "starting");
  const bool is_new = view.state_uuid.empty() || !node.last_seen;
  return is_new ? paint(style, Color::Warning, "pending") : paint(style, Color::Bad, "down");
}

std::string cluster_status_text(const View& view, const Style& style) {
  if (view.down) {
    return paint(style, Color::Warning, "STOPPED") +
           (view.state_uuid.empty() ? ", no data" : ", data kept");
  }
  const auto serving = std::ranges::count_if(view.nodes, [](const NodeView& node) {
    return serves_clients(node) || (accepts_queries(node) && !is_unusable(node));
  });
  std::string counts =
      ", " + std::to_string(serving) + " of " + plural(view.nodes.size(), "member") + " serving";
  const std::size_t paused = paused_count(view);
  if (paused > 0) counts += ", " + std::to_string(paused) + " paused";
  if (view.rebuild.unfinished) return paint(style, Color::Warning, "REBUILDING") + counts;
  if (!view.serving) {
    return paint(style, Color::Bad, view.state_uuid.empty() ? "NOT STARTED" : "DOWN") + counts;
  }
  if (is_healthy_in_maintenance(view)) return paint(style, Color::Warning, "MAINTENANCE") + counts;
  if (view.verdict.severity < Severity::Warning) {
    if (paused == view.nodes.size()) return paint(style, Color::Warning, "PAUSED") + counts;
    if (is_fully_serving(view)) return paint(style, Color::Good, "HEALTHY") + counts;
    // During an operation, agents may still be verifying members that serve without interruption.
    if (current_operation(view) != nullptr && std::cmp_equal(serving, view.nodes.size()))
      return paint(style, Color::Warning, "MAINTENANCE") + counts;
  }
  return paint(style, Color::Warning, "DEGRADED") + counts;
}

std::string describe_condition(const ActiveCondition& condition) {
  std::string text(to_string(condition.reason));
  if (condition.duration >= std::chrono::seconds(1))
    text += " (" + long_age(condition.duration) + ")";
  return text + ": " + condition.message;
}

std::string conditions_text(const View& view, const Style& style) {
  std::vector<TableRow> rows;
  const auto add = [&](const std::string& subject, const ActiveCondition& condition) {
    rows.push_back(
        {paint(style, severity_color(condition.severity), to_upper(to_string(condition.severity))),
         subject, describe_condition(condition)});
  };
  std::vector<std::string> commands;
  for (const NodeView& node : view.nodes) {
    for (const ActiveCondition& condition : node.verdict.conditions)
      add(node.name.value, condition);
    const bool expected =
        serves_clients(node) || node.in_maintenance || node.condition == NodeCondition::Stopped;
    if (!expected || node.verdict.severity >= Severity::Warning) {
      commands.push_back("`skep why " + node.name.value + "`");
    }
  }
  for (const ActiveCondition& condition : view.verdict.conditions) {
    if (condition.node.empty()) add(view.cluster, condition);
  }
  for (const ActiveCondition& warning : view.backups.warnings) {
    add(view.cluster, warning);
    for (const std::string& fix : warning.explanation.fix) rows.push_back({"", "", "Fix: " + fix});
  }
  std::string text = rows.empty() ? "" : "\n" + table_text(rows, style);
  if (!commands.empty())
    text += "\n" + hanging_text("", "For details, run " + join(commands, ", ") + ".", style);
  return text;
}

Json verdict_json(const Verdict& verdict) {
  Json conditions = Json::array();
  for (const ActiveCondition& condition : verdict.conditions) {
    conditions.push_back({{"node", condition.node.value},
                          {"severity", to_string(condition.severity)},
                          {"reason", to_string(condition.reason)},
                          {"subject", condition.subject},
                          {"message", condition.message},
                          {"duration_s", to_seconds(condition.duration)}});
  }
  return {{"severity", to_string(verdict.severity)},
          {"reason", to_string(verdict.reason)},
          {"message", verdict.message},
          {"duration_s", to_seconds(verdict.duration)},
          {"age_s", to_seconds(verdict.age)},
          {"conditions", std::move(conditions)}};
}

}  // namespace skep::coordinator
