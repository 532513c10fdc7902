#include "coordinator/model/verdict.h"

#include <algorithm>
#include <utility>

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

Verdict verdict_of(std::vector<Remark> remarks, std::string well, Duration age) {
  std::ranges::stable_sort(remarks, [](const Remark& a, const Remark& b) {
    return std::pair(b.severity, b.lasts) < std::pair(a.severity, a.lasts);
  });
  Verdict verdict{.words = std::move(well), .age = age, .remarks = std::move(remarks)};
  if (verdict.remarks.empty()) return verdict;
  const Remark& first = verdict.remarks.front();
  verdict.severity = first.severity;
  verdict.reason = first.reason;
  verdict.words = (first.node.empty() ? "" : first.node.value + ": ") + first.words;
  verdict.lasts = first.lasts;
  return verdict;
}

}  // namespace skep::coordinator
