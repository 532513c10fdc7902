#include "coordinator/model/said.h"

#include <algorithm>
#include <array>
#include <utility>

namespace skep::coordinator {
namespace {

constexpr std::array<std::string_view, 3> kLabels{"seen   ", "means  ", "next   "};
constexpr std::size_t kLabel = kLabels.front().size();

using Block = std::vector<std::string>;

void add(std::string& text, std::string_view between, std::string_view more) {
  if (more.empty()) return;
  if (!text.empty()) text += between;
  text += more;
}

std::string joined(const Block& lines, std::string_view between) {
  std::string text;
  for (const std::string& line : lines) add(text, between, line);
  return text;
}

}  // namespace

Said said(std::string_view words) {
  const bool has_label = std::ranges::find(kLabels, words.substr(0, kLabel)) != kLabels.end();
  if (!has_label && !words.starts_with(' ') && words.find('\n') == std::string_view::npos) {
    return {.headline = std::string(words)};
  }
  Block headline;
  std::array<Block, kLabels.size()> blocks;
  Block* now = &headline;
  while (!words.empty()) {
    const auto end = words.find('\n');
    std::string_view line = words.substr(0, end);
    words.remove_prefix(end == std::string_view::npos ? words.size() : end + 1);
    const auto label = std::ranges::find(kLabels, line.substr(0, kLabel));
    if (label != kLabels.end()) {
      now = &blocks[static_cast<std::size_t>(label - kLabels.begin())];
      line.remove_prefix(kLabel);
    }
    line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
    if (!line.empty()) now->emplace_back(line);
  }
  return {.headline = joined(headline, " "),
          .seen = std::move(blocks[0]),
          .means = joined(blocks[1], " "),
          .next = std::move(blocks[2])};
}

std::string headline(const protocol::Report& report) {
  std::string text = report.room.value;
  add(text, ": ", said(report.words).headline);
  return text;
}

std::string one_line(std::string_view words) {
  Said all = said(words);
  std::string text = std::move(all.headline);
  if (!all.seen.empty()) add(text, "; ", "seen: " + joined(all.seen, ", "));
  if (!all.means.empty()) add(text, "; ", "means: " + all.means);
  if (!all.next.empty()) add(text, "; ", "next: " + joined(all.next, ", "));
  return text;
}

bool waits_for_permit(const protocol::Report& report) {
  return report.state == protocol::RoomState::Waiting && report.found.contains("needs_permit");
}

bool waits_for_person(const protocol::Report& report) {
  return report.state == protocol::RoomState::Waiting && report.words.starts_with("a person: ");
}

}  // namespace skep::coordinator
