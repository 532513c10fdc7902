#include "coordinator/model/view/verdict.h"

#include <algorithm>
#include <utility>

#include "coordinator/model/view/condition_table.h"

namespace skep::coordinator {

std::string_view to_string(Severity severity) {
  switch (severity) {
    case Severity::Ok:
      return "ok";
    case Severity::Info:
      return "info";
    case Severity::Warning:
      return "warning";
    case Severity::Critical:
      return "critical";
  }
  return "";
}

Verdict make_verdict(std::vector<ActiveCondition> conditions, std::string healthy_message,
                     Duration age) {
  std::ranges::stable_sort(conditions, [](const ActiveCondition& a, const ActiveCondition& b) {
    return std::pair(b.severity, b.duration) < std::pair(a.severity, a.duration);
  });
  Verdict verdict{
      .message = std::move(healthy_message), .age = age, .conditions = std::move(conditions)};
  const auto own = std::ranges::find_if(verdict.conditions, [](const ActiveCondition& condition) {
    return !has_trait(condition.reason, Trait::OfAnotherSite);
  });
  if (own == verdict.conditions.end()) return verdict;
  const ActiveCondition& first = *own;
  verdict.severity = first.severity;
  verdict.reason = first.reason;
  verdict.message = (first.node.empty() ? "" : first.node.value + ": ") + first.message;
  verdict.duration = first.duration;
  return verdict;
}

}  // namespace skep::coordinator
