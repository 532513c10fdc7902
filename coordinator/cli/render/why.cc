#include "coordinator/cli/render/why.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/cli/render/health.h"
#include "coordinator/cli/render/node_json.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kIndent = 9;  // "  seen   "

void block(std::string& text, const std::string& label, const std::vector<std::string>& lines,
           const Style& style) {
  std::string head = pad("  " + label, kIndent);
  for (const std::string& line : lines) {
    for (const std::string& piece : wrap(line, std::max<std::size_t>(style.width, 40) - kIndent)) {
      text += head + piece + "\n";
      head = std::string(kIndent, ' ');
    }
  }
}

void next_block(std::string& text, const std::vector<std::string>& fix) {
  std::string head = pad("  next", kIndent);
  for (const std::string& line : fix) {
    text += head + line + "\n";
    head = std::string(kIndent, ' ');
  }
}

bool is_refused_by_reconciler(const NodeView& node) {
  return std::ranges::any_of(node.reconcilers, [&](const ReconcilerView& reconciler) {
    return reconciler.state == protocol::ReconcilerState::Refused && reconciler.reason == node.why.reason;
  });
}

}  // namespace

std::string describe_node_state(const NodeView& node) {
  const std::string stage(protocol::to_string(node.stage));
  switch (node.condition) {
    case NodeCondition::Lost:
      // Of one that this command never heard, the ledger knows only when another one last did.
      return (node.health
                  ? "lost for " + long_age(node.last_seen.value_or(node.since))
                  : "lost; last heard " + long_age(node.last_seen.value_or(node.since)) + " ago") +
             "; before that " + stage;
    case NodeCondition::Refused:
      return (is_refused_by_reconciler(node) ? "refused at " : "refused: ") + node.condition_message;
    case NodeCondition::Paused:
      return "paused " + node.condition_message;
    case NodeCondition::Stopped:
      return std::string(stage_name(node)) +
             (node.condition_message.empty() ? "" : ": " + node.condition_message);
    case NodeCondition::None:
      break;
  }
  return stage + (node.activity.empty() ? "" : " for " + long_age(node.since) + ": " + node.activity);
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

std::string why_text(const NodeView& node, const Style& style) {
  std::string text = node.name.value + "  " + paint(style, status_color(node), describe_node_state(node));
  text += "\n\n";
  std::vector<std::string> observed = node.why.explanation.evidence;
  for (const ActiveCondition& condition : node.verdict.conditions) observed.push_back(describe_condition(condition));
  block(text, "seen", observed, style);
  block(text, "means", {node.why.explanation.cause}, style);
  block(text, "holds", {node.why.impact}, style);
  next_block(text, node.why.explanation.fix);
  return text;
}

Json why_json(const View& view, const NodeView& node) {
  Json document = json_envelope("why", view.cluster, view.at);
  document["node"] = node_json(node);
  document["reason"] = to_string(node.why.reason);
  document["summary"] = node.why.summary;
  document["duration_s"] = to_seconds(node.why.duration);
  document["evidence"] = node.why.explanation.evidence;
  document["cause"] = node.why.explanation.cause;
  document["impact"] = node.why.impact;
  document["fix"] = node.why.explanation.fix;
  return document;
}

}  // namespace skep::coordinator
