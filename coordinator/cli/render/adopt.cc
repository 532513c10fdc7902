#include "coordinator/cli/render/adopt.h"

#include <array>

namespace skep::coordinator {
namespace {

using AdoptRow = std::array<std::string, 6>;

AdoptRow row_of(const NodeSnapshot& one) {
  const protocol::PersistentState& saved = one.state;
  if (saved.cluster.empty()) return {one.node.value, "of no cluster yet", "", "", "", ""};
  return {one.node.value,
          sanitize(saved.cluster.value),
          std::to_string(saved.term),
          std::to_string(saved.epoch),
          saved.state_uuid.empty() ? "none yet" : short_uuid(sanitize(saved.state_uuid)),
          saved.highest_seqno < 0 ? "none yet" : std::to_string(saved.highest_seqno)};
}

std::string adopt_block(const std::string& head, const std::string& message, const Style& style) {
  std::string text;
  const std::string indent(head.size(), ' ');
  for (const std::string& line : wrap(message, style.width - head.size())) {
    text += (text.empty() ? head : indent) + line + "\n";
  }
  return text;
}

}  // namespace

std::string adopt_text(const std::string& cluster, const std::vector<NodeSnapshot>& snapshots,
                       const std::vector<NodeId>& unlisted, const Style& style) {
  std::vector<AdoptRow> rows{{"NODE", "CLUSTER", "TERM", "EPOCH", "STATE UUID", "POSITION"}};
  for (const NodeSnapshot& one : snapshots) rows.push_back(row_of(one));
  std::array<std::size_t, 6> widths{};
  for (const AdoptRow& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      widths.at(i) = std::max(widths.at(i), columns(row.at(i)));
    }
  }
  std::string text = cluster + "  as its nodes keep it\n\n";
  for (const AdoptRow& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) line += "  " + pad(row.at(i), widths.at(i));
    while (line.ends_with(' ')) line.pop_back();
    text += line + "\n";
  }
  text += "\n" +
          adopt_block("  means  ",
                      "a new ledger in a higher term, with keys and a CA of its own: the engine of "
                      "one node after the other is restarted with a new certificate while the "
                      "others serve, and root gets a new password",
                      style);
  for (const NodeId& node : unlisted) {
    text += adopt_block("  left   ",
                        node.value +
                            " belongs to it and is not in the YAML: it stays as it is, and "
                            "nobody tells it anything any more",
                        style);
  }
  return text + "\n";
}

}  // namespace skep::coordinator
