#include "coordinator/render/status/problems.h"

#include <algorithm>
#include <functional>
#include <vector>

#include "common/reasons/commands.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "common/strings.h"
#include "coordinator/model/view/condition_table.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/render/status/health.h"
#include "coordinator/render/status/remedies.h"
#include "coordinator/render/status/why.h"

namespace skep::coordinator {
namespace {

struct ListedProblem {
  ActiveCondition condition;
  std::string impact{};
};

void list_node_problems(const View& view, const NodeView& node, std::vector<ListedProblem>& list) {
  const Why& why = node.why;
  const bool planned =
      why.reason == Reason::NodeInMaintenance || node.condition == NodeCondition::Paused;
  const Severity severity =
      planned
          ? Severity::Info
          : std::max(node.verdict.severity, has_problem(node) ? Severity::Warning : Severity::Info);
  // Nodes that are being set up, or were stopped together, need no entries of their own.
  const bool expected = view.state_uuid.empty() || view.down || !view.critical_path.empty();
  if (expected && severity == Severity::Info) return;
  if (why.reason != Reason::None) {
    list.push_back({{.node = node.name,
                     .severity = severity,
                     .reason = why.reason,
                     .message = why.summary,
                     .duration = why.duration,
                     .explanation = why.explanation},
                    why.impact});
    suggest_replacement(view, node, list.back().condition.explanation.fix);
  }
  for (const ActiveCondition& condition : node.verdict.conditions) {
    const bool repeated =
        condition.message == why.summary ||
        (condition.reason == why.reason && condition.subject.empty()) ||
        (condition.reason == Reason::AgentSilent && node.condition == NodeCondition::Lost);
    if (!repeated) list.push_back({condition});
  }
}

Explanation explain_by_missing_nodes(const View& view) {
  Explanation explanation;
  std::vector<std::string> names;
  for (const NodeView& node : view.nodes) {
    if (serves_clients(node)) continue;
    names.push_back(node.name.value);
    explanation.fix.push_back("skep why " + node.name.value);
  }
  if (names.empty()) return {};
  explanation.cause = join(names, ", ") + (names.size() == 1 ? " is" : " are") + " not serving.";
  if (!view.serving) explanation.fix = {"skep recover --dry-run  # show how the cluster can start"};
  return explanation;
}

/// Most conditions of the whole cluster follow from the state of a node or an operation.
Explanation explain_cluster_condition(const View& view, const ActiveCondition& condition) {
  if (condition.explanation != Explanation{}) return condition.explanation;
  if (has_trait(condition.reason, Trait::BlamesNodes)) return explain_by_missing_nodes(view);
  const bool is_blocked = condition.reason == Reason::OperationBlocked;
  if (!is_blocked && condition.reason != Reason::OperationSuspended) return {};
  const OperationView* operation = current_operation(view);
  Explanation explanation;
  if (operation != nullptr && operation->obstacle) explanation = operation->obstacle->explanation;
  if (explanation.cause.empty()) {
    explanation.cause = is_blocked ? "A step of the operation cannot continue safely."
                                   : "The command that ran the operation has exited.";
  }
  explanation.fix.emplace_back("skep operation show  # show how to continue or abort");
  return explanation;
}

void list_cluster_problems(const View& view, std::vector<ListedProblem>& list) {
  for (const ActiveCondition& condition : view.verdict.conditions) {
    if (!condition.node.empty()) continue;
    list.push_back({condition});
    list.back().condition.explanation = explain_cluster_condition(view, condition);
  }
  if (!view.down && !view.state_uuid.empty()) {
    for (const ActiveCondition& warning : view.backups.warnings) list.push_back({warning});
  } else if (view.critical_path.empty()) {
    list.push_back({{.reason = view.down ? Reason::ClusterStopped : Reason::ClusterNotCreated,
                     .message = view.down ? "the cluster was stopped by `skep down`"
                                          : "the cluster has not been started yet",
                     .explanation = {.fix = {"skep up  # start the cluster"}}}});
  }
}

std::vector<ListedProblem> list_problems(const View& view) {
  std::vector<ListedProblem> list;
  for (const NodeView& node : view.nodes) list_node_problems(view, node, list);
  list_cluster_problems(view, list);
  const auto member = std::ranges::find(view.nodes, false, &NodeView::arbitrator);
  const NodeId any_node = member == view.nodes.end() ? NodeId("NODE") : member->name;
  for (auto& [condition, impact] : list) {
    add_usual_remedy(condition.reason, condition.node.empty() ? any_node : condition.node,
                     condition.explanation);
  }
  std::ranges::stable_sort(list, std::greater{},
                           [](const ListedProblem& problem) { return problem.condition.severity; });
  return list;
}

}  // namespace

std::string problems_text(const View& view, const Style& style) {
  std::vector<std::string> blocks;
  for (const auto& [condition, impact] : list_problems(view)) {
    const std::string& subject = condition.node.empty() ? view.cluster : condition.node.value;
    blocks.push_back(hanging_text(severity_text(condition.severity, style) + "  " + subject + "  ",
                                  describe_condition(condition), style) +
                     explanation_text(condition.explanation, impact, style));
  }
  return blocks.empty() ? "Cluster " + view.cluster + " has no problems.\n" : join(blocks, "\n");
}

void problems_fields(Fields& f, const View& view) {
  f.envelope("why", view.cluster, view.at);
  f.nested("problems", list_problems(view), [](Fields& p, const ListedProblem& problem) {
    const ActiveCondition& condition = problem.condition;
    p("node", condition.node, "The machine's name. Empty for the whole cluster.");
    p("severity", Choice{to_string(condition.severity), {"info", "warning", "critical"}});
    p("reason", condition.reason);
    p("summary", condition.message);
    p("duration_s", condition.duration);
    p("impact", problem.impact);
    p.explain(condition.explanation);
  });
}

}  // namespace skep::coordinator
