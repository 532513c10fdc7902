#include "coordinator/cli/render/health.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

constexpr Duration kJustBegun{1'000};

Colour colour_of(Severity severity) {
  if (severity == Severity::Critical) return Colour::Bad;
  return severity == Severity::Warning ? Colour::Waits : Colour::Good;
}

}  // namespace

std::string remark_words(const Remark& remark) {
  std::string text(to_string(remark.severity));
  if (remark.lasts >= kJustBegun) text += " for " + long_age(remark.lasts);
  return text + ": " + remark.words;
}

std::string remarks_text(const View& view, const Style& style) {
  std::size_t width = view.cluster.size();
  for (const NodeView& node : view.nodes) width = std::max(width, node.name.value.size());
  std::string text;
  const auto add = [&](const std::string& who, const Remark& remark) {
    const std::string head = "  " + pad(who, width) + "  ";
    const std::size_t room = std::max<std::size_t>(style.width, 40) - head.size();
    std::string lead = head;
    for (const std::string& piece : wrap(remark_words(remark), room)) {
      text += lead + paint(style, colour_of(remark.severity), piece) + "\n";
      lead = std::string(head.size(), ' ');
    }
  };
  for (const NodeView& node : view.nodes) {
    for (const Remark& remark : node.verdict.remarks) add(node.name.value, remark);
  }
  for (const Remark& remark : view.verdict.remarks) {
    if (remark.node.empty()) add(view.cluster, remark);
  }
  return text.empty() ? text : "\n" + text;
}

Json verdict_document(const Verdict& verdict) {
  Json remarks = Json::array();
  for (const Remark& remark : verdict.remarks) {
    remarks.push_back({{"node", remark.node.value},
                       {"severity", to_string(remark.severity)},
                       {"reason", to_string(remark.reason)},
                       {"subject", remark.subject},
                       {"message", remark.words},
                       {"duration_s", to_seconds(remark.lasts)}});
  }
  return {{"severity", to_string(verdict.severity)},
          {"reason", to_string(verdict.reason)},
          {"message", verdict.words},
          {"duration_s", to_seconds(verdict.lasts)},
          {"age_s", to_seconds(verdict.age)},
          {"conditions", std::move(remarks)}};
}

}  // namespace skep::coordinator
