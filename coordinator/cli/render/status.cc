#include "coordinator/cli/render/status.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/cli/render/health.h"
#include "coordinator/cli/render/node_json.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kCells = 7;
using Row = std::array<std::string, kCells + 1>;  // the last: a hint, without a heading

std::string galera_cell(const NodeView& node) {
  if (!node.health) return "?";
  const protocol::GaleraSample& observed = node.health->galera;
  const std::string position =
      observed.last_committed < 0 ? "" : " " + std::to_string(observed.last_committed);
  if (node.condition == NodeCondition::Lost) return position.empty() ? "?" : "last known" + position;
  if (!observed.container_running) return "not running";
  if (!observed.answered)
    return observed.phase == protocol::GaleraPhase::None ? "no answer" : describe_phase(observed);
  return observed.state + position;
}

/// Of a lost node only what it was is known; whether its peers still count it, they say.
std::string role_cell(const NodeView& node, const std::string& role) {
  if (!node.health || role.empty()) return node.condition == NodeCondition::Lost ? "?" : "-";
  return node.condition == NodeCondition::Lost ? "was " + role : role;
}

std::string disk_cell(const NodeView& node) {
  if (!node.health || node.condition == NodeCondition::Lost) return "?";
  std::string cell;
  for (const auto& [disk, percent] : node.health->disk_percent) {
    if (disk == "system") continue;  // its verdict tells where it matters
    cell += (cell.empty() ? "" : " ") + disk + " " + std::to_string(percent) + " %";
  }
  return cell.empty() ? "-" : cell;
}

Row row_of(const NodeView& node) {
  const bool passed = serves_clients(node);
  return {node.name.value,
          std::string(stage_name(node)),
          galera_cell(node),
          role_cell(node, node.health ? describe_consul_role(*node.health) : ""),
          role_cell(node, node.health ? describe_swarm_role(*node.health) : ""),
          disk_cell(node),
          node.last_seen ? short_age(*node.last_seen) : "never",
          passed || node.condition == NodeCondition::Stopped ? "" : "skep why " + node.name.value};
}

/// How old the oldest figure of the table is that is called current.
Duration age(const View& view) {
  Duration oldest{0};
  for (const NodeView& node : view.nodes) {
    if (node.condition != NodeCondition::Lost && node.last_seen) oldest = std::max(oldest, *node.last_seen);
  }
  return oldest;
}

}  // namespace

std::string status_text(const View& view, const Style& style) {
  std::vector<Row> rows{{"NODE", "STAGE", "GALERA", "CONSUL", "SWARM", "DISK", "SEEN", ""}};
  for (const NodeView& node : view.nodes) rows.push_back(row_of(node));
  std::array<std::size_t, kCells> widths{};
  for (const Row& row : rows) {
    for (std::size_t i = 0; i < kCells; ++i) widths[i] = std::max(widths[i], columns(row[i]));
  }
  const Color color = is_fully_serving(view) ? Color::Good : view.serving ? Color::Warning : Color::Bad;
  std::string head = view.cluster + "  " + describe_cluster(view);
  head = append_right_aligned(head,
                     "looked at " + clock_time(view.at) + " UTC, " + short_age(age(view)) + " ago",
                     right_edge(style) + 6);
  const auto words_at = view.cluster.size() + 2;
  std::string text = head.substr(0, words_at) + paint(style, color, describe_cluster(view)) +
                     head.substr(words_at + describe_cluster(view).size()) + "\n\n";
  for (std::size_t n = 0; n < rows.size(); ++n) {
    std::string line = " ";
    for (std::size_t i = 0; i < kCells; ++i) {
      const std::string cell = pad(rows[n][i], widths[i]);
      const bool coloured = n > 0 && i == 1;
      line += (i == 0 ? " " : "  ") +
              (coloured ? paint(style, status_color(view.nodes[n - 1]), cell) : cell);
    }
    if (!rows[n][kCells].empty()) line += "   " + rows[n][kCells];
    while (line.ends_with(' ')) line.pop_back();
    text += line + "\n";
  }
  return text + conditions_text(view, style);
}

Json status_json(const View& view) {
  Json document = json_envelope("status", view.cluster, view.at);
  document["serves"] = view.serving;
  document["down"] = view.down;
  document["words"] = describe_cluster(view);
  document["state_uuid"] = view.state_uuid;
  document["verdict"] = verdict_json(view.verdict);
  document["provider"] = view.provider;
  document["nodes"] = nodes_json(view);
  return document;
}

}  // namespace skep::coordinator
