#include "coordinator/cli/render/replace.h"

#include "coordinator/cli/render/why.h"

namespace skep::coordinator {

std::string replace_text(const View& view, const NodeView& node, const std::string& machine,
                         bool excluded, const Style& style) {
  std::string others;
  for (const NodeView& other : view.nodes) {
    const bool serves = other.condition == NodeCondition::None && other.stage == protocol::Stage::Serving;
    if (serves && other.name != node.name) others += " " + other.name.value;
  }
  std::string text = node.name.value + "  " + paint(style, status_color(node), describe_node_state(node)) +
                     "\n\n  ends   " + sanitize(machine) + ", with every row on it\n";
  if (excluded) {
    text += "         a recovery went on without it: rows that only it has are in no other place\n";
  }
  text += "  then   another machine takes its name, joins, and copies the rows from a member\n";
  if (!others.empty()) {
    text += "  keeps " + others + " on duty; until the new one serves no other may be taken out\n";
  }
  return text;
}

std::string replace_suggestion(const NodeId& node) {
  return "skep replace " + node.value +
         "  # if it does not come back: ends this machine, copies the rows to another";
}

std::string replace_phrase(const std::string& cluster, const std::string& node) {
  return "replace " + node + " of " + cluster;
}

}  // namespace skep::coordinator
