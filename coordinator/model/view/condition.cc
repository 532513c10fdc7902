#include "coordinator/model/view/condition.h"

#include <algorithm>

namespace skep::coordinator {

Condition& Conditions::add(ReasonCode reason, std::string message, Grade grade) {
  const ConditionRule* rule = find_rule(reason, grade);
  // A missing row is a bug, but monitoring must not crash just when something is wrong.
  if (rule == nullptr) return relay(reason, std::move(message), Severity::Warning);
  Condition& condition = relay(reason, std::move(message), Severity::Info);
  condition.warning_after = rule->warning_after;
  condition.critical_after = rule->critical_after;
  return condition;
}

Condition& Conditions::relay(ReasonCode reason, std::string message, Severity severity) {
  // The message may quote untrusted text from a node.
  message.resize(std::min(message.size(), kMaxConditionMessage));
  Condition condition{.node = node_, .reason = reason, .message = std::move(message)};
  if (severity == Severity::Warning) condition.warning_after = Duration{0};
  if (severity == Severity::Critical) condition.critical_after = Duration{0};
  return conditions_.emplace_back(std::move(condition));
}

std::vector<Condition> Conditions::take() {
  std::vector<std::pair<NodeId, ReasonCode>> symptoms;
  for (const Condition& cause : conditions_) {
    const ConditionRule* rule = find_rule(cause.reason);
    if (rule == nullptr) continue;
    for (const ReasonCode symptom : rule->suppresses) symptoms.emplace_back(cause.node, symptom);
  }
  for (const auto& symptom : symptoms) {
    const NodeId& node = symptom.first;
    std::erase_if(conditions_, [&](const Condition& condition) {
      return condition.reason == symptom.second && (node.empty() || node == condition.node);
    });
  }
  return std::exchange(conditions_, {});
}

}  // namespace skep::coordinator
