#include "coordinator/cli/render/verify.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {

bool Verification::passed() const {
  return !checks.empty() &&
         std::ranges::all_of(checks, [](const VerifyCheck& line) { return line.passed; });
}

std::string verify_text(const Verification& result, const Style& style) {
  constexpr std::size_t kArea = 11;  // "  overlay  "
  const std::size_t edge = right_edge(style);
  std::string text = append_right_aligned(result.cluster + ", verified at " + clock_time(result.at) +
                                     " UTC by looks of its own, not by the agents' reports",
                                 format_duration(result.duration), edge) +
                     "\n\n";
  std::string area;
  for (const VerifyCheck& line : result.checks) {
    const std::string head = pad(line.area == area ? "" : "  " + line.area, kArea);
    area = line.area;
    const std::string verdict = line.passed ? "pass" : "FAIL";
    const std::string plain = append_right_aligned(head + sanitize(line.message), verdict, edge);
    text += plain.substr(0, plain.size() - verdict.size()) +
            paint(style, line.passed ? Color::Good : Color::Bad, verdict) + "\n";
  }
  const auto failed =
      std::ranges::count_if(result.checks, [](const VerifyCheck& l) { return !l.passed; });
  if (failed == 0) return text;
  return text + "\n" + std::to_string(failed) + " of " + std::to_string(result.checks.size()) +
         " did not pass.  next: skep status · skep why NODE\n";
}

Json verify_json(const Verification& result) {
  Json checks = Json::array();
  for (const VerifyCheck& line : result.checks) {
    checks.push_back({{"area", line.area}, {"words", line.message}, {"passed", line.passed}});
  }
  Json document = json_envelope("verify", result.cluster, result.at);
  document["passed"] = result.passed();
  document["took_s"] = to_seconds(result.duration);
  document["checks"] = std::move(checks);
  return document;
}

}  // namespace skep::coordinator
