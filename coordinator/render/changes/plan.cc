#include "coordinator/render/changes/plan.h"

#include <algorithm>

#include "common/strings.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/render/changes/operation.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kPlanColumnGap = 3;
constexpr std::size_t kMinPlanDetailWidth = 30;
/// A longer target does not widen its column.
constexpr std::size_t kMaxPlanTargetWidth = 40;

/// Returns '+', '~' or '-' for a change, and ' ' for a note.
char plan_symbol(const PlanLine& line) {
  switch (line.action) {
    case PlanAction::Create:
    case PlanAction::Order:
    case PlanAction::Install:
    case PlanAction::Bootstrap:
    case PlanAction::AddSetting:
      return '+';
    case PlanAction::Start:
    case PlanAction::Prepare:
    case PlanAction::ChangeSetting:
    case PlanAction::Restart:
      return '~';
    case PlanAction::Remove:
    case PlanAction::RemoveSetting:
      return '-';
    case PlanAction::Keep:
    case PlanAction::Skip:
    case PlanAction::Price:
      break;
  }
  return ' ';
}

}  // namespace

bool plan_has_changes(const View& view) {
  return std::ranges::any_of(view.plan,
                             [](const PlanLine& line) { return line.action != PlanAction::Keep; });
}

Exit plan_exit(const View& view, bool settings_compared) {
  if (plan_has_changes(view)) return Exit::CheckFailed;
  return settings_compared ? Exit::Success : Exit::Refused;
}

std::string plan_lines_text(const std::vector<PlanLine>& lines, const Style& style) {
  std::size_t indent = kPlanColumnGap;
  std::size_t detail_width = 0;
  for (const PlanLine& line : lines) {
    if (line.detail.empty()) continue;
    if (columns(line.target) <= kMaxPlanTargetWidth)
      indent = std::max(indent, columns("+ " + line.target) + kPlanColumnGap);
    if (line.consequence.empty()) continue;
    detail_width = std::max(detail_width, columns(line.detail) + kPlanColumnGap);
  }
  const std::size_t width = std::max(style.width, indent + kMinPlanDetailWidth) - indent;
  std::string text;
  for (const PlanLine& line : lines) {
    if (line.detail.empty()) continue;
    std::vector<std::string> rows = wrap(line.detail, width);
    if (!line.consequence.empty()) {
      if (detail_width + columns(line.consequence) <= width) {
        rows = {pad(line.detail, detail_width) + line.consequence};
      } else {
        for (const std::string& row : wrap(line.consequence, width)) rows.push_back(row);
      }
    }
    std::string prefix = std::string{plan_symbol(line), ' '} + line.target;
    prefix.append(kPlanColumnGap, ' ');
    for (const std::string& row : rows) {
      text += pad(prefix, indent) + row + "\n";
      prefix.clear();
    }
  }
  return text;
}

std::string plan_text(const View& view, const Style& style) {
  std::string text = plan_lines_text(view.plan, style);
  if (!text.empty()) text += "\n";
  const bool adds_node = std::ranges::any_of(view.plan, [](const PlanLine& line) {
    return line.action == PlanAction::Create || line.action == PlanAction::Order ||
           line.action == PlanAction::Install;
  });
  if (adds_node && view.copy_time)
    text += "Each new member needs " + estimate_text(*view.copy_time) + " to copy the data.\n\n";
  if (const OperationView* operation = current_operation(view))
    text += operation_headline(*operation, style) + "It has to end before any other change.\n\n";
  const auto changes = std::ranges::count_if(
      view.plan, [](const PlanLine& line) { return plan_symbol(line) != ' '; });
  if (const auto refused = std::ranges::count_if(view.plan, &PlanLine::refused); refused > 0)
    return text + plural(refused, "change") + " refused. Nothing can be applied as it is.\n";
  if (changes == 0) return text + "No changes.\n";
  return text + plural(changes, "change") + ". Run `skep up` to apply " +
         (changes == 1 ? "it.\n" : "them.\n");
}

void plan_fields(Fields& f, const View& view) {
  f.envelope("plan", view.cluster, view.at);
  f("provider", view.provider);
  f("changes", plan_has_changes(view));
  f.nested("plan", view.plan, [](Fields& l, const PlanLine& line) {
    l("action", to_string(line.action));
    l("target", line.target);
    l("detail", line.detail);
    l("consequence", line.consequence);
    l("disruptive", line.disruptive);
    l.flag("refused", line.refused, "Present if `skep up` would refuse the change.");
  });
}

}  // namespace skep::coordinator
