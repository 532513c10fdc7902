#include "coordinator/cli/render/health.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

constexpr Duration kJustBegun{1'000};

Color severity_color(Severity severity) {
  if (severity == Severity::Critical) return Color::Bad;
  return severity == Severity::Warning ? Color::Warning : Color::Good;
}

}  // namespace

std::string describe_condition(const ActiveCondition& condition) {
  std::string text(to_string(condition.severity));
  if (condition.duration >= kJustBegun) text += " for " + long_age(condition.duration);
  return text + ": " + condition.message;
}

std::string conditions_text(const View& view, const Style& style) {
  std::size_t width = view.cluster.size();
  for (const NodeView& node : view.nodes) width = std::max(width, node.name.value.size());
  std::string text;
  const auto add = [&](const std::string& who, const ActiveCondition& condition) {
    const std::string head = "  " + pad(who, width) + "  ";
    const std::size_t available = std::max<std::size_t>(style.width, 40) - head.size();
    std::string lead = head;
    for (const std::string& piece : wrap(describe_condition(condition), available)) {
      text += lead + paint(style, severity_color(condition.severity), piece) + "\n";
      lead = std::string(head.size(), ' ');
    }
  };
  for (const NodeView& node : view.nodes) {
    for (const ActiveCondition& condition : node.verdict.conditions) add(node.name.value, condition);
  }
  for (const ActiveCondition& condition : view.verdict.conditions) {
    if (condition.node.empty()) add(view.cluster, condition);
  }
  return text.empty() ? text : "\n" + text;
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
