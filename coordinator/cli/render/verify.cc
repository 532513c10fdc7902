#include "coordinator/cli/render/verify.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {

bool Verification::passed() const {
  return !lines.empty() &&
         std::ranges::all_of(lines, [](const VerifyLine& line) { return line.passed; });
}

std::string verify_text(const Verification& seen, const Style& style) {
  constexpr std::size_t kArea = 11;  // "  overlay  "
  const std::size_t edge = right_edge(style);
  std::string text = with_figure(seen.cluster + ", verified at " + clock_time(seen.at) +
                                     " UTC by looks of its own, not by the agents' reports",
                                 minutes(seen.took), edge) +
                     "\n\n";
  std::string area;
  for (const VerifyLine& line : seen.lines) {
    const std::string head = pad(line.area == area ? "" : "  " + line.area, kArea);
    area = line.area;
    const std::string verdict = line.passed ? "pass" : "FAIL";
    const std::string plain = with_figure(head + clean(line.words), verdict, edge);
    text += plain.substr(0, plain.size() - verdict.size()) +
            paint(style, line.passed ? Colour::Good : Colour::Bad, verdict) + "\n";
  }
  const auto failed =
      std::ranges::count_if(seen.lines, [](const VerifyLine& l) { return !l.passed; });
  if (failed == 0) return text;
  return text + "\n" + std::to_string(failed) + " of " + std::to_string(seen.lines.size()) +
         " did not pass.  next: skep status · skep why NODE\n";
}

Json verify_document(const Verification& seen) {
  Json checks = Json::array();
  for (const VerifyLine& line : seen.lines) {
    checks.push_back({{"area", line.area}, {"words", line.words}, {"passed", line.passed}});
  }
  Json document = json_envelope("verify", seen.cluster, seen.at);
  document["passed"] = seen.passed();
  document["took_s"] = to_seconds(seen.took);
  document["checks"] = std::move(checks);
  return document;
}

}  // namespace skep::coordinator
