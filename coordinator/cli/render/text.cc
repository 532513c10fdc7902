#include "coordinator/cli/render/text.h"

#include <algorithm>
#include <array>

#include "protocol/stage.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kRightMargin = 8;         // right of the figures
constexpr std::size_t kMinWidth = 40;  // below that nothing is laid out any more

bool is_code_point_start(char c) {
  return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U;
}

}  // namespace

std::size_t right_edge(const Style& style) {
  return std::max(style.width, kMinWidth) - kRightMargin;
}

std::string paint(const Style& style, Color color, std::string text) {
  if (!style.color || color == Color::None) return text;
  constexpr std::array<std::string_view, 4> kCodes{"0", "32", "33", "31"};
  return "\x1b[" + std::string(kCodes[static_cast<std::size_t>(color)]) + "m" + text + "\x1b[0m";
}

std::size_t columns(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(text, is_code_point_start));
}

std::string pad(std::string text, std::size_t width) {
  const std::size_t used = columns(text);
  if (used < width) text.append(width - used, ' ');
  return text;
}

std::string ellipsize(std::string_view text, std::size_t width) {
  if (columns(text) <= width) return std::string(text);
  if (width == 0) return "";
  std::string result;
  std::size_t used = 0;
  for (const char c : text) {
    if (is_code_point_start(c) && ++used == width) break;
    result += c;
  }
  return result + "…";
}

std::string append_right_aligned(std::string text, std::string_view suffix, std::size_t edge) {
  const std::size_t figure_width = columns(suffix);
  text = pad(std::move(text), edge > figure_width ? edge - figure_width : 0);
  if (!text.ends_with("  ")) text += text.ends_with(" ") ? " " : "  ";
  return text + std::string(suffix);
}

std::vector<std::string> wrap(std::string_view text, std::size_t width) {
  std::vector<std::string> lines;
  std::string line;
  while (!text.empty()) {
    const auto space = text.find(' ');
    const std::string_view word = text.substr(0, space);
    text.remove_prefix(space == std::string_view::npos ? text.size() : space + 1);
    if (!line.empty() && columns(line) + 1 + columns(word) > width) {
      lines.push_back(std::move(line));
      line.clear();
    } else if (!line.empty()) {
      line += ' ';
    }
    line += word;
  }
  if (!line.empty()) lines.push_back(std::move(line));
  return lines;
}

std::vector<std::string> fit_to_height(std::vector<std::string> lines, std::size_t rows) {
  // The cursor has the last row.
  if (rows < 3 || lines.size() < rows) return lines;
  const std::size_t visible = rows - 2;
  const std::string more = "… and " + std::to_string(lines.size() - visible) + " more lines";
  lines.resize(visible);
  lines.push_back(more);
  return lines;
}

std::string repeat(std::string_view piece, std::size_t times) {
  std::string all;
  for (std::size_t i = 0; i < times; ++i) all += piece;
  return all;
}

std::string short_age(Duration age) {
  const auto s = age.count() / 1000;
  if (s < 60) return std::to_string(s) + " s";
  if (s < 3600) return std::to_string(s / 60) + " m";
  if (s < 86'400) return std::to_string(s / 3600) + " h";
  return std::to_string(s / 86'400) + " d";
}

std::string long_age(Duration age) {
  const auto s = age.count() / 1000;
  if (s < 60) return std::to_string(s) + " s";
  if (s < 3600) return std::to_string(s / 60) + " min " + std::to_string(s % 60) + " s";
  return std::to_string(s / 3600) + " h " + std::to_string(s / 60 % 60) + " min";
}

std::string format_tenths(Duration age) {
  const auto t = age.count() / 100;
  return std::to_string(t / 10) + "." + std::to_string(t % 10) + " s";
}

std::string clock_time(Utc at) {
  return format_rfc3339(at).substr(11, 8);
}

std::string short_uuid(std::string_view uuid) {
  constexpr std::size_t kShown = 24;  // all but the part that is the same on one host
  return uuid.size() <= kShown ? std::string(uuid) : std::string(uuid.substr(0, kShown)) + "…";
}

std::string sanitize(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    out += byte < 0x20 || byte == 0x7f ? ' ' : c;
  }
  // The second byte of C1 controls (CSI as one character) in UTF-8.
  for (std::size_t i = 0; i + 1 < out.size(); ++i) {
    const auto fix = static_cast<unsigned char>(out[i + 1]);
    if (out[i] == '\xc2' && fix >= 0x80 && fix < 0xa0) out[i] = out[i + 1] = ' ';
  }
  return out;
}

View sanitize_view(View view) {
  const auto scrub = [](std::string& text) { text = sanitize(text); };
  scrub(view.state_uuid);
  scrub(view.failed_node);
  const auto scrub_verdict = [&scrub](Verdict& verdict) {
    scrub(verdict.message);
    for (ActiveCondition& condition : verdict.conditions) {
      scrub(condition.subject);
      scrub(condition.message);
    }
  };
  scrub_verdict(view.verdict);
  const auto scrub_explanation = [&scrub](Explanation& explanation) {
    scrub(explanation.cause);
    std::ranges::for_each(explanation.evidence, scrub);
    std::ranges::for_each(explanation.fix, scrub);
  };
  if (view.error) {
    scrub(view.error->message);
    scrub_explanation(view.error->explanation);
  }
  for (NodeView& node : view.nodes) {
    for (std::string* text : {&node.condition_message, &node.activity, &node.address, &node.machine_kind,
                              &node.reconciler, &node.why.summary, &node.why.impact}) {
      scrub(*text);
    }
    scrub_explanation(node.why.explanation);
    for (ReconcilerView& reconciler : node.reconcilers) {
      scrub(reconciler.name);
      scrub(reconciler.message);
      scrub_explanation(reconciler.explanation);
      std::ranges::for_each(reconciler.changes, scrub);
    }
    scrub_verdict(node.verdict);
    if (!node.health) continue;
    protocol::GaleraSample& galera = node.health->galera;
    for (std::string* text :
         {&galera.state, &galera.cluster_status, &galera.state_uuid, &galera.probe_error,
          &galera.fault, &node.health->engine_fault, &node.health->boot_id}) {
      scrub(*text);
    }
    std::map<std::string, std::uint32_t> disks;
    for (const auto& [name, percent] : node.health->disk_percent) disks[sanitize(name)] = percent;
    node.health->disk_percent = std::move(disks);
    std::map<std::string, protocol::Volume> volumes;
    for (const auto& [name, volume] : node.health->volumes) volumes[sanitize(name)] = volume;
    node.health->volumes = std::move(volumes);
    std::ranges::for_each(node.health->drift, scrub);
    if (galera.sentinel) scrub(galera.sentinel->digest);
  }
  for (PlanLine& line : view.plan) {
    scrub(line.target);
    scrub(line.detail);
  }
  return view;
}

std::string_view stage_name(const NodeView& node) {
  switch (node.condition) {
    case NodeCondition::None:
      return protocol::to_string(node.stage);
    case NodeCondition::Lost:
      return "lost";
    case NodeCondition::Stopped:
      return "stopped";
    case NodeCondition::Paused:
      return "paused";
    case NodeCondition::Refused:
      return "refused";
  }
  return "";
}

Color status_color(const NodeView& node) {
  if (node.condition == NodeCondition::Lost || node.condition == NodeCondition::Refused) return Color::Bad;
  if (node.condition != NodeCondition::None || node.gate) return Color::Warning;
  return Color::Good;
}

}  // namespace skep::coordinator
