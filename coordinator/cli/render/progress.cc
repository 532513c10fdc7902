#include "coordinator/cli/render/progress.h"

#include <algorithm>
#include <array>

#include "common/strings.h"
#include "common/time.h"

namespace skep::coordinator {
namespace {

/// Without a terminal: one line so often while nothing changes.
constexpr Duration kStillAlive{60'000};

using protocol::Stage;

/// Before that nobody has been asked anything.
constexpr Duration kFirstWords{200};

/// Progress within a room ("14 of 23") is no change; another room, stage or gate is.
std::string key_of(const NodeView& node) {
  const std::string& doing = node.reconciler.empty() ? node.activity : node.reconciler;
  return std::string(stage_name(node)) + "/" + std::string(protocol::to_string(node.stage)) + "/" +
         doing;
}

/// What was proved last, where nothing is being done.
std::string proof(const NodeView& node) {
  const ReconcilerView* last = nullptr;
  for (const ReconcilerView& reconciler : node.reconcilers) {
    const bool proved = reconciler.state == protocol::ReconcilerState::Ready && !reconciler.message.empty();
    if (proved && reconciler.stage <= node.stage && (last == nullptr || reconciler.age < last->age)) {
      last = &reconciler;
    }
  }
  return last == nullptr ? "" : last->name + " " + last->message;
}

std::string progress_detail(const NodeView& node) {
  const std::string& doing = node.condition == NodeCondition::None ? node.activity : node.condition_message;
  return doing.empty() ? proof(node) : doing;
}

std::string sentence(const NodeView& node) {
  const std::string message = progress_detail(node);
  return node.name.value + " " + std::string(stage_name(node)) +
         (message.empty() ? "" : ": " + message);
}

/// "00:41.2", what a log is read by.
std::string stamp(Duration running) {
  const auto t = running.count() / 100;
  std::string text;
  for (const auto part : {t / 600, t / 10 % 60}) {
    text += (text.empty() ? "" : ":") + std::string(part < 10 ? "0" : "") + std::to_string(part);
  }
  return text + "." + std::to_string(t % 10);
}

std::string count(const View& view, Stage stage) {
  const auto there =
      std::ranges::count_if(view.nodes, [&](const NodeView& node) { return node.stage >= stage; });
  return std::string(protocol::to_string(stage)) + " " + std::to_string(there) + "/" +
         std::to_string(view.nodes.size());
}

}  // namespace

std::vector<std::string> progress_screen(const View& view, const Style& style) {
  std::string suffix = format_duration(view.elapsed);
  if (view.remaining) suffix += ", about " + format_duration(*view.remaining) + " left";
  const std::string head =
      view.cluster + "  " + plural(view.nodes.size(), "node") + ", provider " + view.provider;
  std::vector<std::string> lines{append_right_aligned(head, suffix, right_edge(style)), ""};
  std::size_t name_width = 0;
  for (const NodeView& node : view.nodes) {
    name_width = std::max(name_width, columns(node.name.value));
  }
  constexpr std::size_t kStage = 11;
  constexpr std::size_t kTwo = 2;
  for (const NodeView& node : view.nodes) {
    const std::string age = format_duration(node.since);
    const std::size_t before = kTwo + name_width + kTwo + kStage;
    const std::size_t used = before + 3 + columns(age) + kTwo;
    const std::size_t reconciler = style.width > used ? style.width - used : 0;
    const std::string message = node.condition == NodeCondition::None ? node.activity : node.condition_message;
    lines.push_back("  " + pad(node.name.value, name_width) + "  " +
                    paint(style, status_color(node), pad(std::string(stage_name(node)), kStage)) +
                    pad(ellipsize(message, reconciler), reconciler) + "   " + age);
  }
  lines.emplace_back();
  // clang-format off
  constexpr std::array kCounted{Stage::Reachable, Stage::Enrolled, Stage::Prepared,
                                Stage::Quorate, Stage::Networked, Stage::Serving};
  // clang-format on
  std::string counts;
  for (const Stage stage : kCounted) counts += (counts.empty() ? "  " : "   ") + count(view, stage);
  lines.push_back(ellipsize(counts, style.width));
  return lines;
}

std::vector<std::string> ProgressLog::update(const View& view) {
  std::vector<std::string> lines;
  if (view.elapsed < kFirstWords) return lines;
  for (const NodeView& node : view.nodes) {
    Told& told = told_[node.name];
    const std::string key = key_of(node);
    if (told.key == key) continue;
    const std::string now = sentence(node);
    // Between two rooms it does nothing for a moment: that is no news.
    const auto status = std::pair(node.stage, node.condition);
    if (told.sentence == now || (told.status == status && progress_detail(node).empty())) continue;
    told.status = status;
    told.key = key;
    told.sentence = now;
    lines.push_back(stamp(view.elapsed) + " " + told.sentence);
  }
  if (lines.empty() && view.elapsed - last_line_ >= kStillAlive) {
    for (const NodeView& node : view.nodes) {
      lines.push_back(stamp(view.elapsed) + " " + sentence(node) + " (" + long_age(node.since) +
                      ")");
    }
  }
  if (!lines.empty()) last_line_ = view.elapsed;
  return lines;
}

}  // namespace skep::coordinator
