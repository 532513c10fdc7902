#include "coordinator/render/status/timeline.h"

#include <algorithm>
#include <array>
#include <cstdint>

namespace skep::coordinator {
namespace {

constexpr std::size_t kTimeWidth = 7;  // "  10:24"
constexpr std::size_t kMinBarWidth = 20;
constexpr Duration kMinListedDuration{500};  // Anything shorter would be shown as "0:00".
constexpr std::size_t kMinTickSpacing = 10;  // In columns.

struct Bar {
  std::string text;
  std::size_t width = 0;
  bool shows_wait = false;
};

Duration timeline_end(const View& view) {
  Duration end{1};
  for (const NodeView& node : view.nodes) {
    for (const Span& span : node.spans) end = std::max(end, span.to);
  }
  return end;
}

std::size_t to_column(Duration at, Duration end, std::size_t width) {
  return static_cast<std::size_t>(
      (at.count() * static_cast<std::int64_t>(width) + end.count() / 2) / end.count());
}

/// Merges each span below half a column into the previous one, to save the width of its label.
std::vector<Span> merge_short_spans(const std::vector<Span>& spans, Duration end,
                                    std::size_t width) {
  std::vector<Span> merged;
  const auto threshold = end.count() / static_cast<std::int64_t>(2 * width);
  for (const Span& span : spans) {
    if ((span.to - span.from).count() > threshold) {
      merged.push_back(span);
    } else if (!merged.empty()) {
      merged.back().to = span.to;
    }
  }
  return merged;
}

/// A span is at least as wide as its label. Later spans, above all waits, shrink to make up for it.
Bar draw_bar(const NodeView& node, Duration end, std::size_t width, std::size_t longest_name) {
  Bar bar;
  for (const Span& span : merge_short_spans(node.spans, end, width)) {
    const std::size_t until = to_column(span.to, end, width);
    const std::size_t available = until > bar.width ? until - bar.width : 0;
    if (span.activity == Activity::Waiting) {
      bar.text += repeat("·", available);
      bar.width += available;
      bar.shows_wait = bar.shows_wait || available > 0;
      continue;
    }
    const std::string name = ellipsize(to_string(span.activity), longest_name);
    const std::size_t used = std::max(available, columns(name) + 1);
    bar.text += name + repeat("━", used - columns(name) - 1) + "╸";
    bar.width += used;
  }
  return bar;
}

/// Sets `width` to the largest scale at which every bar fits. Shortens the labels if none does.
std::vector<Bar> fit_bars(const View& view, Duration end, std::size_t available,
                          std::size_t& width) {
  constexpr std::array<std::size_t, 5> kLabelWidths{16, 8, 5, 3, 1};
  std::vector<Bar> all;
  for (const std::size_t longest : kLabelWidths) {
    for (width = available; width >= kMinBarWidth; --width) {
      all.clear();
      for (const NodeView& node : view.nodes) all.push_back(draw_bar(node, end, width, longest));
      if (std::ranges::all_of(all, [&](const Bar& bar) { return bar.width <= available; }))
        return all;
    }
  }
  return all;
}

std::string time_axis(Duration end, std::size_t width) {
  // clang-format off
  constexpr std::array<std::int64_t, 14> kSteps{1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200};
  // clang-format on
  const auto step_columns = [&](std::int64_t step) {
    return to_column(Duration{step * 1000}, end, width);
  };
  const auto found = std::ranges::find_if(
      kSteps, [&](std::int64_t step) { return step_columns(step) >= kMinTickSpacing; });
  const std::int64_t step = found == kSteps.end() ? kSteps.back() : *found;
  std::string line;
  for (Duration at{0}; at < end; at += Duration{step * 1000}) {
    line = pad(std::move(line), to_column(at, end, width)) + format_duration(at);
  }
  return line;
}

Duration finished_at(const NodeView& node) {
  for (auto span = node.spans.rbegin(); span != node.spans.rend(); ++span) {
    if (span->activity != Activity::Waiting) return span->to;
  }
  return Duration{0};
}

}  // namespace

std::vector<std::string> timeline_lines(const View& view, const Style& style) {
  const bool has_work = std::ranges::any_of(
      view.nodes, [](const NodeView& node) { return finished_at(node) > Duration{0}; });
  if (!has_work) return {};
  std::size_t name_width = 0;
  for (const NodeView& node : view.nodes) {
    name_width = std::max(name_width, columns(node.name.value));
  }
  const std::size_t before = 2 + name_width + 2;
  const std::size_t reserved = before + kTimeWidth + 6;
  const std::size_t available =
      style.width > reserved + kMinBarWidth ? style.width - reserved : kMinBarWidth;
  const Duration end = timeline_end(view);
  std::size_t width = available;
  const std::vector<Bar> drawn = fit_bars(view, end, available, width);
  std::size_t longest = 0;
  for (const Bar& bar : drawn) longest = std::max(longest, bar.width);

  const std::string indent(before, ' ');
  std::vector<std::string> lines{indent + time_axis(end, width)};
  bool waited = false;
  for (std::size_t i = 0; i < view.nodes.size(); ++i) {
    const NodeView& node = view.nodes[i];
    lines.push_back("  " + pad(node.name.value, name_width) + "  " + pad(drawn[i].text, longest) +
                    " " + format_duration(finished_at(node)));
    waited = waited || drawn[i].shows_wait;
  }
  if (waited) lines.push_back(indent + "··· waiting for other nodes");
  return lines;
}

std::vector<std::string> critical_path_lines(const View& view, const Style& style) {
  if (view.critical_path.empty()) return {};
  Duration total{0};
  for (const Span& span : view.critical_path) total += span.to - span.from;
  std::string line = "  Critical path " + format_duration(total) + " ";
  const std::string indent(columns(line), ' ');
  std::vector<std::string> lines;
  NodeId last_node;
  bool first = true;
  for (const Span& span : view.critical_path) {
    if (span.to - span.from < kMinListedDuration) continue;
    // Name the node only when it changes.
    const std::string piece = (span.node == last_node ? "" : span.node.value + " ") +
                              std::string(to_string(span.activity)) + " " +
                              format_duration(span.to - span.from);
    last_node = span.node;
    const std::string sign = first ? "= " : "+ ";
    first = false;
    if (columns(line) + columns(sign + piece) > style.width && columns(line) > indent.size()) {
      while (line.ends_with(' ')) line.pop_back();
      lines.push_back(std::move(line));
      line = indent;
    }
    line += sign + piece + " ";
  }
  while (line.ends_with(' ')) line.pop_back();
  lines.push_back(std::move(line));
  return lines;
}

void add_timeline(Fields& f, const View& view) {
  f.nested("timeline", view.nodes, [](Fields& n, const NodeView& node) {
    n("name", node.name);
    n.nested("spans", node.spans, [](Fields& s, const Span& span) {
      s.share("span");
      s("activity", to_string(span.activity));
      s("from_s", span.from);
      s("to_s", span.to);
    });
  });
  f.nested("critical_path", view.critical_path, [](Fields& s, const Span& span) {
    s("node", span.node);
    s("activity", to_string(span.activity));
    s("from_s", span.from);
    s("duration_s", span.to - span.from);
  });
}

bool is_bring_up(const View& view) {
  return !view.critical_path.empty() && view.changes > view.accounts.changes.size();
}

void bring_up_fields(Fields& f, const View& view, bool running) {
  f.envelope("up", view.cluster, view.at);
  f("running", running);
  f("started_at", view.at - view.elapsed);
  f("duration_s", view.elapsed);
  f("remaining_s", running ? view.remaining : std::nullopt, "Estimated from an earlier run.");
  add_timeline(f, view);
}

}  // namespace skep::coordinator
