#include "coordinator/render/status/health.h"

#include <algorithm>
#include <utility>

#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/model/view/availability.h"
#include "coordinator/model/view/status_summary.h"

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

struct StatusLabel {
  Color color;
  std::string text;

  std::string snake_case() const {
    std::string name = to_lower(text);
    std::ranges::replace(name, ' ', '_');
    return name;
  }
};

StatusLabel node_label(const View& view, const NodeView& node) {
  if (node.why.reason == Reason::NodeInMaintenance) return {Color::Warning, "in maintenance"};
  switch (node.condition) {
    case NodeCondition::Lost:
      return {Color::Bad, "lost"};
    case NodeCondition::Refused:
      return {Color::Bad, "blocked"};
    case NodeCondition::Stopped:
      return {Color::Warning, "stopped"};
    case NodeCondition::Paused:
      return {Color::Warning, "paused"};
    case NodeCondition::None:
      break;
  }
  if (serves_clients(node) && is_stalled(view)) return {Color::Bad, "stalled"};
  if (serves_clients(node)) return {Color::Good, "serving"};
  if (accepts_queries(node)) return {Color::Warning, "degraded"};
  if (is_starting_member(node)) return {Color::Warning, "starting"};
  const bool is_new = view.state_uuid.empty() || !node.last_seen;
  if (is_new) return {Color::Warning, "pending"};
  return {Color::Bad, "down"};
}

std::size_t count_usable_members(const View& view) {
  return static_cast<std::size_t>(std::ranges::count_if(view.nodes, [](const NodeView& node) {
    return serves_clients(node) || (accepts_queries(node) && !is_unusable(node));
  }));
}

StatusLabel cluster_label(const View& view) {
  if (view.down) return {Color::Warning, "STOPPED"};
  if (view.rebuild.unfinished) return {Color::Warning, "REBUILDING"};
  if (!has_usable_member(view))
    return {Color::Bad, view.state_uuid.empty() ? "NOT STARTED" : "DOWN"};
  if (is_stalled(view)) return {Color::Bad, "STALLED"};
  if (is_healthy_in_maintenance(view)) return {Color::Warning, "MAINTENANCE"};
  if (view.verdict.severity < Severity::Warning) {
    if (paused_count(view) == view.nodes.size()) return {Color::Warning, "PAUSED"};
    if (is_fully_serving(view) && has_settled_role(view)) return {Color::Good, "HEALTHY"};
    // During an operation, agents may still be verifying members that serve without interruption.
    if (current_operation(view) != nullptr && count_usable_members(view) == view.nodes.size())
      return {Color::Warning, "MAINTENANCE"};
  }
  return {Color::Warning, "DEGRADED"};
}

}  // namespace

std::string node_status_text(const View& view, const NodeView& node, const Style& style) {
  const StatusLabel label = node_label(view, node);
  return paint(style, label.color, label.text);
}

std::string cluster_status_text(const View& view, const Style& style) {
  const StatusLabel label = cluster_label(view);
  const std::string status = paint(style, label.color, label.text);
  if (view.down) return status + (view.state_uuid.empty() ? ", no data" : ", data kept");
  const std::size_t paused = paused_count(view);
  return status + ", " + std::to_string(count_usable_members(view)) + " of " +
         plural(view.nodes.size(), "member") +
         (is_stalled(view) ? " up, none can commit" : " serving") +
         (paused > 0 ? ", " + std::to_string(paused) + " paused" : "");
}

std::string node_status_name(const View& view, const NodeView& node) {
  return node_label(view, node).snake_case();
}

std::string cluster_status_name(const View& view) {
  return cluster_label(view).snake_case();
}

std::string severity_text(Severity severity, const Style& style) {
  return paint(style, severity_color(severity), to_upper(to_string(severity)));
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
        {severity_text(condition.severity, style), subject, describe_condition(condition)});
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

void verdict_fields(Fields& f, const Verdict& verdict) {
  const auto severity = [](Severity value) {
    return Shared{"severity", Choice{to_string(value), {"ok", "info", "warning", "critical"}}};
  };
  f.share("verdict");
  f("severity", severity(verdict.severity));
  f("reason", verdict.reason);
  f("message", verdict.message);
  f("duration_s", verdict.duration);
  f("age_s", verdict.age);
  f.nested("conditions", verdict.conditions, [&](Fields& c, const ActiveCondition& condition) {
    c("node", condition.node);
    c("severity", severity(condition.severity));
    c("reason", condition.reason);
    c("subject", condition.subject,
      "Tells apart conditions with the same node and reason, such as two volumes. Usually empty.");
    c("message", condition.message);
    c("duration_s", condition.duration);
  });
}

}  // namespace skep::coordinator
