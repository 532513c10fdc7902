#include "coordinator/cli/render/plan.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/strings.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kVerb = 8;

std::string_view action_label(PlanAction action) {
  switch (action) {
    case PlanAction::Keep:
      return "keep";
    case PlanAction::Skip:
      return "rest";
    case PlanAction::Create:
      return "make";
    case PlanAction::Order:
      return "order";
    case PlanAction::Price:
      return "price";
    case PlanAction::Start:
      return "start";
    case PlanAction::Install:
      return "install";
    case PlanAction::Prepare:
      return "prepare";
    case PlanAction::Bootstrap:
      return "seed";
    case PlanAction::Restart:
      return "disturb";
  }
  return "";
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
  std::string text;
  const std::string indent(2 + kVerb, ' ');
  const std::size_t width = std::max<std::size_t>(style.width, 40) - indent.size();
  for (const PlanLine& line : lines) {
    std::string head = pad("  " + std::string(action_label(line.action)), indent.size());
    const std::string what = line.target + (line.disruptive ? "   quiet: no" : "");
    for (const std::string& piece : wrap(what, width)) {
      text += head + piece + "\n";
      head = indent;
    }
    if (line.detail.empty()) continue;
    for (const std::string& piece : wrap("because " + line.detail, width)) {
      text += indent + piece + "\n";
    }
  }
  return text;
}

std::string plan_text(const View& view, const Style& style) {
  std::string text = view.cluster + "  " + plural(view.nodes.size(), "node") + ", provider " +
                     view.provider + "\n\n" + plan_lines_text(view.plan, style);
  if (view.plan.empty()) text += "  keep    nothing that would be changed\n";
  return text + "\nNothing was changed." + (plan_has_changes(view) ? " `skep up` does this." : "") +
         "\n";
}

Json plan_json(const View& view) {
  Json lines = Json::array();
  for (const PlanLine& line : view.plan) {
    lines.push_back({{"verb", to_string(line.action)},
                     {"what", line.target},
                     {"because", line.detail},
                     {"disruptive", line.disruptive}});
  }
  Json document = json_envelope("plan", view.cluster, view.at);
  document["provider"] = view.provider;
  document["changes"] = plan_has_changes(view);
  document["plan"] = std::move(lines);
  return document;
}

}  // namespace skep::coordinator
