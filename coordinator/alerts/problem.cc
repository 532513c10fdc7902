#include "coordinator/alerts/problem.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "coordinator/model/view/availability.h"
#include "coordinator/model/view/condition_table.h"
#include "coordinator/model/view/status_summary.h"

namespace skep::coordinator {
namespace {

/// Returns true if `condition` is explained by `nodes`, which are paused or already have an alert.
bool is_redundant(const ActiveCondition& condition, const View& view,
                  const std::set<NodeId>& nodes) {
  if (has_trait(condition.reason, Trait::OwnAlert)) return false;
  // A node in maintenance has no alert of its own, and no condition that the operation explains.
  if (const NodeView* node = find_node(view, condition.node))
    return nodes.contains(node->name) && !node->in_maintenance;
  if (condition.severity < Severity::Critical) return !nodes.empty();
  return has_trait(condition.reason, Trait::QuietInOutage) && !view.serving;
}

void add_health_problems(const View& view, std::vector<Problem>& problems) {
  std::set<NodeId> nodes;
  for (const Problem& problem : problems) nodes.insert(problem.node);
  for (const NodeView& node : view.nodes) {
    if (node.condition == NodeCondition::Paused) nodes.insert(node.name);
  }
  for (const ActiveCondition& condition : view.verdict.conditions) {
    if (has_trait(condition.reason, Trait::NoAlert)) continue;
    const std::string fix = condition.reason == Reason::OperationBlocked ? "skep operation show"
                            : condition.node.empty()                     ? "skep status"
                                                     : "skep why " + condition.node.value;
    Explanation explanation = condition.explanation;
    if (explanation.fix.empty()) explanation.fix = {fix};
    problems.push_back({.node = condition.node,
                        .reason = condition.reason,
                        .subject = condition.subject,
                        .critical = condition.severity == Severity::Critical,
                        .message = condition.message,
                        .suppressed = condition.severity < Severity::Warning ||
                                      is_redundant(condition, view, nodes),
                        .explanation = std::move(explanation)});
  }
}

void add_backup_problems(const View& view, std::vector<Problem>& problems) {
  for (const ActiveCondition& warning : view.backups.warnings) {
    problems.push_back({.reason = warning.reason,
                        .message = warning.message,
                        .suppressed = !view.serving,
                        .explanation = warning.explanation});
  }
}

}  // namespace

Problem not_monitored_problem(const std::string& cause, std::vector<std::string> fix) {
  return {.reason = Reason::NotMonitored,
          .critical = true,
          .message = "the cluster is not being monitored: " + cause,
          .explanation = {.fix = std::move(fix)}};
}

View unmonitored_view(View last, const std::string& cause, Utc now) {
  const Duration age = std::max(now - last.at, Duration{0});
  last.elapsed += age;
  for (NodeView& node : last.nodes) {
    if (node.last_seen) *node.last_seen += age;
    node.database.reset();
  }
  const Problem problem = not_monitored_problem(cause, {});
  std::vector<ActiveCondition> conditions = std::move(last.verdict.conditions);
  conditions.push_back({.severity = Severity::Critical,
                        .reason = problem.reason,
                        .message = problem.message,
                        .duration = age});
  last.verdict = make_verdict(std::move(conditions), "", last.verdict.age + age);
  return last;
}

std::vector<Problem> find_problems(const View& view) {
  std::vector<Problem> problems;
  if (view.down || view.state_uuid.empty()) return problems;
  if (paused_count(view) == view.nodes.size()) return problems;
  if (!has_usable_member(view)) {
    const char* fix = view.serving ? "skep why" : "skep recover --dry-run";
    problems.push_back({.reason = Reason::ClusterNotServing,
                        .critical = true,
                        .message = view.cluster + " " + describe_cluster(view),
                        .suppressed = std::ranges::all_of(view.nodes, &NodeView::in_maintenance),
                        .explanation = {.fix = {"skep status", fix}}});
  }
  for (const NodeView& node : view.nodes) {
    if (serves_clients(node) || node.condition == NodeCondition::Paused) continue;
    const ReasonCode reason = node.condition == NodeCondition::Lost      ? Reason::NodeLost
                              : node.condition == NodeCondition::Refused ? Reason::NodeRefused
                                                                         : Reason::NodeNotServing;
    problems.push_back({.node = node.name,
                        .reason = reason,
                        .node_reason = node.why.reason,
                        .message = node.why.summary,
                        .suppressed = node.in_maintenance,
                        .explanation = node.why.explanation,
                        .impact = node.why.impact});
  }
  add_health_problems(view, problems);
  // Running without backups is the operator's choice, not an incident.
  if (view.backups.configured) add_backup_problems(view, problems);
  return problems;
}

}  // namespace skep::coordinator
