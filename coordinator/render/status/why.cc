#include "coordinator/render/status/why.h"

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/policy/maintenance/removal.h"
#include "coordinator/render/changes/replace.h"
#include "coordinator/render/status/health.h"
#include "coordinator/render/status/node_json.h"
#include "coordinator/render/status/transfer.h"

namespace skep::coordinator {

std::string node_headline(const View& view, const NodeView& node, const Style& style) {
  const Why& why = node.why;
  const std::string status = node.name.value + " is " + node_status_text(view, node, style);
  if (why.reason == Reason::None) return status + ".\n";
  std::string details(to_string(why.reason));
  if (node.condition == NodeCondition::Lost && !node.health) {
    // Only an earlier run saw this node. It may have stayed up long after that.
    if (node.last_seen) details += ", last seen " + long_age(*node.last_seen) + " ago";
  } else if (why.duration >= std::chrono::seconds(1)) {
    details += ", for " + long_age(why.duration);
  }
  return hanging_text(
      "", status + (why.summary.empty() ? "" : ": " + why.summary) + " (" + details + ")", style);
}

std::string describe_last_ssh_error(const std::vector<LedgerEvent>& events) {
  for (auto event = events.rbegin(); event != events.rend(); ++event) {
    if (event->kind == EventKind::StageReached) continue;
    if (event->kind != EventKind::NodeRefused && event->kind != EventKind::SshFailed) return "";
    return (event->kind == EventKind::NodeRefused ? "refused at " : "at ") + clock_time(event->at) +
           " UTC: " + event->message;
  }
  return "";
}

void suggest_replacement(const View& view, const NodeView& node, std::vector<std::string>& fix) {
  if (node.condition != NodeCondition::Lost || node.in_maintenance) return;
  const auto blocker = check_removal(view, node.name, false);
  if (!blocker) fix.push_back(replace_suggestion(node.name));
  if (blocker && blocker->lose_after) {
    fix.push_back("skep replace " + configured_name(node.name).value + " --lose-after " +
                  std::to_string(*blocker->lose_after));
  }
}

std::string why_text(const View& view, const NodeView& node, const Style& style) {
  Explanation explanation = node.why.explanation;
  if (node.transfer) explanation.evidence.push_back(transfer_text(*node.transfer));
  for (const ActiveCondition& condition : node.verdict.conditions) {
    if (condition.message == node.why.summary) continue;
    explanation.evidence.push_back(describe_condition(condition));
    for (const std::string& step : condition.explanation.fix) {
      if (!contains(explanation.fix, step)) explanation.fix.push_back(step);
    }
  }
  const std::string details = explanation_text(explanation, node.why.impact, style);
  return node_headline(view, node, style) + (details.empty() ? "" : "\n" + details);
}

void why_fields(Fields& f, const View& view, const NodeView& node) {
  f.envelope("why", view.cluster, view.at);
  f.nested("node", node, [&](Fields& n, const NodeView&) { node_fields(n, view, node); });
  f("reason", node.why.reason);
  f("summary", node.why.summary);
  f("duration_s", node.why.duration);
  f("impact", node.why.impact);
  f.explain(node.why.explanation);
}

}  // namespace skep::coordinator
