#include "coordinator/cli/render/replace.h"

#include "common/strings.h"
#include "coordinator/cli/render/why.h"

namespace skep::coordinator {

std::string replace_text(const View& view, const NodeView& node, const std::string& machine,
                         bool excluded, const Style& style) {
  std::vector<std::string> others;
  for (const NodeView& other : view.nodes) {
    const bool serving =
        other.condition == NodeCondition::None && other.stage == protocol::Stage::Serving;
    if (serving && other.name != node.name) others.push_back(other.name.value);
  }
  std::string text = node_headline(view, node, style) + "\n" +
                     labeled_text("Destroy", {sanitize(machine) + ", with all its data"}, style);
  if (excluded) {
    text += labeled_text("Warning",
                         {"A recovery excluded this node. It may hold the only copy of some rows."},
                         style);
  }
  text +=
      labeled_text("Create", {"a new machine, which copies the data from another member"}, style);
  if (others.empty()) return text;
  return text +
         labeled_text("Impact",
                      {join(others, ", ") +
                       " will keep serving, and must stay up until the new member is ready."},
                      style);
}

std::string replace_suggestion(const NodeId& node) {
  return "skep replace " + node.value + "  # if the machine is permanently lost";
}

std::string replace_phrase(const std::string& cluster, const std::string& node) {
  return "replace " + node + " of " + cluster;
}

}  // namespace skep::coordinator
