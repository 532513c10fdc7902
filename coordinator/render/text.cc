#include "coordinator/render/text.h"

#include <algorithm>
#include <array>

#include "common/strings.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kRightMargin = 8;
constexpr std::size_t kMinWidth = 40;  // A narrower terminal is laid out as if it had this width.
constexpr std::size_t kMinWrapWidth = 30;
constexpr std::size_t kLabelColumnWidth = 12;  // Fits "  Evidence  ".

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
  std::size_t count = 0;
  bool in_color_code = false;
  for (const char c : text) {
    if (c == '\x1b') in_color_code = true;
    if (!in_color_code && is_code_point_start(c)) ++count;
    if (c == 'm') in_color_code = false;
  }
  return count;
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
  const std::size_t suffix_width = columns(suffix);
  text = pad(std::move(text), edge > suffix_width ? edge - suffix_width : 0);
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
  // The cursor needs the last row.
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

std::string hanging_text(const std::string& prefix, std::string_view text, const Style& style) {
  const std::size_t indent = columns(prefix);
  const std::size_t width = std::max(style.width, indent + kMinWrapWidth) - indent;
  return trim_right(prefix + join(wrap(text, width), "\n" + std::string(indent, ' '))) + "\n";
}

std::string labeled_text(const std::string& label, const std::vector<std::string>& paragraphs,
                         const Style& style) {
  std::string text;
  for (const std::string& paragraph : paragraphs) {
    if (paragraph.empty()) continue;
    text +=
        hanging_text(pad(text.empty() ? "  " + label : "", kLabelColumnWidth), paragraph, style);
  }
  return text;
}

std::string explanation_text(const Explanation& explanation, const std::string& impact,
                             const Style& style) {
  // Fixes are not wrapped, so that a command can be copied in one piece.
  return labeled_text("Cause", {explanation.cause}, style) +
         labeled_text("Evidence", explanation.evidence, style) +
         labeled_text("Impact", {impact}, style) +
         labeled_text("Fix", explanation.fix, {.width = std::string::npos});
}

std::string next_steps(const std::vector<std::string>& commands) {
  return "\nNext steps:\n  " + join(commands, "\n  ") + "\n";
}

std::string table_text(const std::vector<TableRow>& rows, const std::optional<Style>& style) {
  std::vector<std::size_t> widths;
  for (const TableRow& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], columns(row[i]));
  }
  std::string text;
  for (const TableRow& row : rows) {
    std::string prefix;
    for (std::size_t i = 0; i + 1 < row.size(); ++i) prefix += pad(row[i], widths[i] + 2);
    text +=
        style ? hanging_text(prefix, row.back(), *style) : trim_right(prefix + row.back()) + "\n";
  }
  return text;
}

std::string short_age(Duration age) {
  const auto s = age.count() / 1000;
  if (s < 60) return std::to_string(s) + " s";
  if (s < 3600) return std::to_string(s / 60) + " min";
  if (s < 86'400) return std::to_string(s / 3600) + " h";
  return std::to_string(s / 86'400) + " d";
}

std::string time_ago(Utc time, Utc now) {
  return short_age(std::max(now - time, Duration{0})) + " ago";
}

std::string long_age(Duration age) {
  const auto s = age.count() / 1000;
  if (s < 60) return std::to_string(s) + "s";
  if (s < 3600) return std::to_string(s / 60) + "m" + std::to_string(s % 60) + "s";
  return std::to_string(s / 3600) + "h" + std::to_string(s / 60 % 60) + "m";
}

std::string format_tenths(Duration age) {
  const auto t = age.count() / 100;
  return std::to_string(t / 10) + "." + std::to_string(t % 10) + " s";
}

std::string clock_time(Utc at) {
  return format_rfc3339(at).substr(11, 8);
}

std::string short_uuid(std::string_view uuid) {
  constexpr std::size_t kShown = 24;  // The rest is the same for all UUIDs from one host.
  return uuid.size() <= kShown ? std::string(uuid) : std::string(uuid.substr(0, kShown)) + "…";
}

std::string sanitize(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    out += byte < 0x20 || byte == 0x7f ? ' ' : c;
  }
  // C1 controls, which include a one-character CSI, are 0xC2 0x80 to 0xC2 0x9F in UTF-8.
  for (std::size_t i = 0; i + 1 < out.size(); ++i) {
    const auto next = static_cast<unsigned char>(out[i + 1]);
    if (out[i] == '\xc2' && next >= 0x80 && next < 0xa0) out[i] = out[i + 1] = ' ';
  }
  return out;
}

namespace {

void scrub(std::string& text) {
  text = sanitize(text);
}

void scrub_explanation(Explanation& explanation) {
  scrub(explanation.cause);
  std::ranges::for_each(explanation.evidence, scrub);
  std::ranges::for_each(explanation.fix, scrub);
}

void scrub_condition(ActiveCondition& condition) {
  scrub(condition.subject);
  scrub(condition.message);
  scrub_explanation(condition.explanation);
}

void scrub_statement(protocol::RunningStatement& statement) {
  for (std::string* text :
       {&statement.user, &statement.database, &statement.state, &statement.text}) {
    scrub(*text);
  }
}

void scrub_verdict(Verdict& verdict) {
  scrub(verdict.message);
  std::ranges::for_each(verdict.conditions, scrub_condition);
}

void scrub_site(SiteView& site) {
  protocol::SiteStatus& status = site.status;
  for (std::string* text :
       {&site.primary, &site.source, &status.follower.value, &status.inherited, &status.error}) {
    scrub(*text);
  }
  if (status.progress) scrub(status.progress->position);
  for (PairedReplicaView& replica : site.replicas) {
    scrub(replica.name);
    scrub(replica.report.progress.position);
  }
}

}  // namespace

View sanitize_view(View view) {
  scrub(view.state_uuid);
  scrub(view.failed_node);
  std::ranges::for_each(view.accounts.changes, scrub);
  std::ranges::for_each(view.accounts.notes, scrub);
  scrub_verdict(view.verdict);
  for (Incident& incident : view.availability.incidents) scrub(incident.cause);
  std::ranges::for_each(view.backups.warnings, scrub_condition);
  const auto scrub_error = [&](std::optional<Error>& error) {
    if (!error) return;
    scrub(error->message);
    scrub_explanation(error->explanation);
  };
  scrub_error(view.error);
  if (view.live_import) {
    scrub(view.live_import->status.follower.value);
    scrub(view.live_import->status.position);
    scrub_error(view.live_import->problem);
  }
  if (view.site) scrub_site(*view.site);
  for (OperationView& operation : view.operations) {
    scrub(operation.title);
    scrub(operation.activity);
    scrub(operation.summary);
    scrub_error(operation.obstacle);
    scrub_error(operation.failure);
  }
  for (NodeView& node : view.nodes) {
    for (std::string* text :
         {&node.condition_message, &node.activity, &node.address, &node.machine_kind,
          &node.reconciler, &node.why.summary, &node.why.impact, &node.agent_version}) {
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
    if (node.database) std::ranges::for_each(node.database->statements, scrub_statement);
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
    scrub(line.consequence);
  }
  return view;
}

bool has_problem(const NodeView& node) {
  return node.condition == NodeCondition::Lost || node.condition == NodeCondition::Refused ||
         std::ranges::count(node.reconcilers, protocol::ReconcilerState::Failed,
                            &ReconcilerView::state) > 0;
}

std::string estimate_text(Duration duration) {
  const auto minutes =
      std::max<std::int64_t>(std::chrono::round<std::chrono::minutes>(duration).count(), 1);
  if (minutes < 90) return fmt::format("about {} min", minutes);
  return fmt::format("about {:.1f} h", static_cast<double>(minutes) / 60);
}

std::string shortened_names(const std::set<std::string>& names) {
  constexpr std::size_t kMaxShown = 20;
  std::vector<std::string> shown(names.begin(), names.end());
  if (shown.size() > kMaxShown) {
    shown.resize(kMaxShown);
    shown.push_back("and " + std::to_string(names.size() - kMaxShown) + " more");
  }
  return sanitize(join(shown, ", "));
}

}  // namespace skep::coordinator
