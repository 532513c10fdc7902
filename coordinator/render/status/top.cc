#include "coordinator/render/status/top.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <numeric>

#include "common/machine_name.h"
#include "common/reasons/health.h"
#include "common/strings.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/render/status/database.h"
#include "coordinator/render/status/health.h"
#include "coordinator/render/status/node_json.h"
#include "coordinator/render/status/site.h"

namespace skep::coordinator {
namespace {

/// Returns "0.3", "9999" or "12k".
std::string number_cell(std::optional<double> value) {
  if (!value) return "-";
  if (*value >= 9'999.5) return fmt::format("{:.0f}k", *value / 1'000);
  return *value < 10 ? fmt::format("{:g}", std::round(*value * 10) / 10)
                     : fmt::format("{:.0f}", *value);
}

std::string percent_cell(std::optional<double> ratio) {
  if (!ratio) return "-";
  // The last percent of a hit ratio matters most.
  return *ratio > 0.99 ? fmt::format("{:.3g}%", *ratio * 100)
                       : fmt::format("{:.0f}%", *ratio * 100);
}

/// Returns "99s", "99m" or "2h".
std::string duration_cell(std::optional<Duration> duration) {
  if (!duration) return "-";
  const auto seconds = duration->count() / 1'000;
  if (seconds < 100) return fmt::format("{}s", seconds);
  return seconds < 6'000 ? fmt::format("{}m", seconds / 60) : fmt::format("{}h", seconds / 3'600);
}

TableRow figures_row(const NodeView& node, const Style& style) {
  if (!node.database) return {node.name.value};
  const DatabaseView& database = *node.database;
  return {paint(style, database.slow ? Color::Bad : Color::None, node.name.value),
          number_cell(database.queries_per_second),
          number_cell(database.commits_per_second),
          number_cell(database.connections) + "/" + number_cell(database.max_connections),
          number_cell(database.running_threads),
          percent_cell(database.flow_control_paused),
          number_cell(database.receive_queue),
          number_cell(database.send_queue),
          number_cell(database.conflicts_per_second),
          percent_cell(database.buffer_pool_used),
          percent_cell(database.buffer_pool_hit_ratio),
          duration_cell(database.longest_transaction),
          (database.ist_window >= kMaxIstWindow ? ">" : "") + duration_cell(database.ist_window)};
}

/// Unlike table_text(), aligns to the right, and uses smaller gaps or fewer columns to fit `width`.
std::vector<std::string> align_figures(const std::vector<TableRow>& rows, std::size_t width) {
  constexpr std::size_t kMinFigureWidth = 4;  // Keeps the columns still while the figures change.
  std::vector<std::size_t> widths(rows.front().size(), kMinFigureWidth);
  for (const TableRow& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], columns(row[i]));
  }
  const auto fits = [&](std::size_t spaces) {
    return std::accumulate(widths.begin(), widths.end(), spaces * (widths.size() - 1)) <= width;
  };
  const std::size_t gap = fits(2) ? 2 : 1;
  while (widths.size() > 1 && !fits(gap)) widths.pop_back();
  std::vector<std::string> lines;
  for (const TableRow& row : rows) {
    std::string& line = lines.emplace_back(pad(row.front(), widths.front()));
    for (std::size_t i = 1; i < std::min(row.size(), widths.size()); ++i)
      line += fmt::format("{:>{}}", row[i], gap + widths[i]);
  }
  return lines;
}

std::string figures_text(const View& view, const Style& style) {
  std::vector<TableRow> rows{{"NODE", "QPS", "TPS", "CONNS", "RUN", "PAUSED", "RECVQ", "SENDQ",
                              "CONFL", "POOL", "HIT", "TRX", "IST"}};
  for (const NodeView& node : view.nodes) rows.push_back(figures_row(node, style));
  std::vector<std::string> lines = align_figures(rows, style.width);
  for (std::size_t i = 0; i < view.nodes.size(); ++i) {
    const NodeView& node = view.nodes[i];
    if (node.database) continue;
    lines[i + 1] += "  " + node_status_text(view, node, style) +
                    (node.arbitrator ? ", arbitrator" : ", no figures");
  }
  return join(lines, "\n") + "\n";
}

std::string statements_text(const View& view, const Style& style) {
  std::multimap<Duration, TableRow, std::greater<>> longest_first;
  std::string text;
  for (const NodeView& node : view.nodes) {
    if (!node.database) continue;
    // The same query reads both.
    if (!node.database->longest_transaction)
      text += "The statements on " + node.name.value + " are unknown.\n";
    for (const protocol::RunningStatement& statement : node.database->statements) {
      longest_first.emplace(
          statement.duration,
          TableRow{node.name.value, std::to_string(statement.id), long_age(statement.duration),
                   ellipsize(statement.user, style.width / 10),
                   ellipsize(statement.database, style.width / 10),
                   ellipsize(statement.state, style.width / 6), statement.text});
    }
  }
  if (longest_first.empty()) return text.empty() ? "No long-running statements.\n" : text;
  std::vector<TableRow> rows{{"NODE", "ID", "TIME", "USER", "DB", "STATE", "STATEMENT"}};
  for (const auto& [duration, row] : longest_first) rows.push_back(row);
  for (const std::string& line : split_lines(table_text(rows)))
    text += ellipsize(line, style.width) + "\n";
  return text;
}

/// Prefers the reason of a node that is not serving to its effects on the cluster.
std::string main_problem_text(const View& view, const Style& style) {
  if (view.verdict.severity < Severity::Warning || view.verdict.reason == Reason::MemberSlow)
    return "";
  const auto failed = std::ranges::find_if(view.nodes, [](const NodeView& node) {
    return !serves_clients(node) && !node.in_maintenance &&
           node.condition != NodeCondition::Paused && node.why.reason != Reason::None;
  });
  const std::string problem =
      failed == view.nodes.end()
          ? std::string(to_string(view.verdict.reason))
          : std::string(to_string(failed->why.reason)) + " on " + failed->name.value;
  return hanging_text("", "Problem: " + problem + ". Run `skep why`.", style);
}

}  // namespace

std::string top_text(const View& view, const Style& style) {
  std::string headline = "Cluster " + view.cluster + ": " + cluster_status_text(view, style);
  if (!view.writer.empty()) headline += " · writer " + writer_label(view);
  std::string text = hanging_text("", headline + " · " + clock_time(view.at) + " UTC", style);
  bool has_figures = false;
  for (const NodeView& node : view.nodes) {
    if (!node.database) continue;
    has_figures = true;
    if (!node.database->slow) continue;
    const std::string slow = node.name.value + " is slowing down the cluster.";
    text += hanging_text(
        "", paint(style, Color::Bad, slow) + " Run `skep why " + node.name.value + "`.", style);
  }
  text += main_problem_text(view, style);
  text += "\n" + figures_text(view, style);
  return has_figures ? text + "\n" + statements_text(view, style) : text;
}

void top_fields(Fields& f, const View& view) {
  f.envelope("top", view.cluster, view.at);
  f("writer", configured_name_if_any(view.writer));
  f.nested("nodes", view.nodes, [](Fields& n, const NodeView& node) {
    n("name", Shared{"name", configured_name(node.name), "A node's name in skep.yaml."});
    n("machine", Shared{"machine", node.name, "The unique name of a machine."});
    add_stage(n, node);
    n.nested("database", node.database, database_fields);
  });
}

}  // namespace skep::coordinator
