#include "coordinator/render/check.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::coordinator {
namespace {

using protocol::CheckResult;
using protocol::CheckResults;
using protocol::CheckStatus;

/// More nodes than this get another row, to leave space for the details.
constexpr std::size_t kMaxNodesPerCheckRow = 5;

struct CheckRow {
  CheckResult result;  // Without its node.
  std::vector<std::string> nodes;
};

std::vector<CheckRow> group_check_results(CheckResults results) {
  std::ranges::stable_sort(results, {}, &CheckResult::check);
  std::vector<CheckRow> rows;
  for (const CheckResult& result : results) {
    auto row = std::ranges::find_if(rows, [&](const CheckRow& each) {
      return each.result == result.on({}) && each.nodes.size() < kMaxNodesPerCheckRow;
    });
    if (row == rows.end()) row = rows.insert(row, CheckRow{result.on({}), {}});
    row->nodes.push_back(result.node.value);
  }
  return rows;
}

std::string check_status_text(CheckStatus status, const Style& style) {
  if (status == CheckStatus::Fail) return paint(style, Color::Bad, "FAIL");
  if (status == CheckStatus::Warn) return paint(style, Color::Warning, "warn");
  return paint(style, Color::Good, "pass");
}

}  // namespace

bool has_failure(const CheckResults& results) {
  return std::ranges::count(results, CheckStatus::Fail, &CheckResult::status) > 0;
}

std::string check_problems_text(const CheckResults& results, const Style& style) {
  std::string text;
  for (auto& [result, nodes] : group_check_results(results)) {
    if (result.status == CheckStatus::Pass) continue;
    std::string subject(protocol::to_string(result.check));
    if (!nodes.front().empty()) subject += " on " + join(nodes, ", ");
    Explanation& explanation = result.explanation;
    explanation.cause = sanitize(explanation.cause);
    for (std::string& line : explanation.evidence) line = sanitize(line);
    for (std::string& line : explanation.fix) line = sanitize(line);
    text += hanging_text(check_status_text(result.status, style) + "  ",
                         subject + ": " + sanitize(result.message) + " (" +
                             std::string(to_string(result.reason)) + ")",
                         style) +
            explanation_text(explanation, "", style) + "\n";
  }
  return text;
}

std::string check_text(const CheckResults& results, const Style& style) {
  std::vector<TableRow> table{{"RESULT", "CHECK", "NODES", "DETAILS"}};
  for (const auto& [result, nodes] : group_check_results(results)) {
    table.push_back({check_status_text(result.status, style),
                     std::string(protocol::to_string(result.check)), join(nodes, " "),
                     sanitize(result.message)});
  }
  const auto count = [&](CheckStatus status) {
    return std::ranges::count(results, status, &CheckResult::status);
  };
  const std::string problems = check_problems_text(results, style);
  if (problems.empty()) return table_text(table, style) + "\nAll checks passed.\n";
  return table_text(table, style) + "\n" + problems + std::to_string(count(CheckStatus::Pass)) +
         " passed, " + plural(count(CheckStatus::Warn), "warning") + ", " +
         std::to_string(count(CheckStatus::Fail)) + " failed.\n";
}

void check_fields(Fields& f, const protocol::CheckResults& results) {
  f("passed", !has_failure(results));
  f.nested("checks", results, [](Fields& c, const CheckResult& result) {
    c("name", result.check);
    c("node", result.node,
      "The machine, or empty for the whole cluster. For tcp, udp and mtu, the receiver.");
    c("status", result.status);
    c("message", result.message);
    c("reason", to_string(result.reason));
    c.explain(result.explanation);
  });
}

}  // namespace skep::coordinator
