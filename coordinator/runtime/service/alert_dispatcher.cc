#include "coordinator/runtime/service/alert_dispatcher.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "common/log.h"
#include "coordinator/model/limits.h"
#include "coordinator/runtime/service/alerts.h"

namespace skep::coordinator {
namespace {

/// Alerts that wait for one herald: six minutes of the most there are.
constexpr std::size_t kAlertsQueued = 64;
/// Where a command fails, or a webhook answers that it will not: half an hour or so.
constexpr int kHeraldRefusals = 20;

/// Of one trouble the last word counts: its beginning is not told behind its end.
void drop_older(std::deque<std::string>& refused, const std::string& word) {
  const std::string trouble = trouble_in(word);
  std::erase_if(refused, [&](const std::string& one) { return trouble_in(one) == trouble; });
}

}  // namespace

Messenger::Line::Line(std::unique_ptr<Herald> one)
    : herald(std::move(one)), letters(kAlertsQueued) {}

Messenger::Messenger(std::vector<std::unique_ptr<Herald>> heralds, Pace pace) : pace_(pace) {
  for (auto& herald : heralds) {
    lines_.push_back(std::make_unique<Line>(std::move(herald)));
    Line& line = *lines_.back();
    line.thread = std::jthread([this, &line] { deliver(line); });
  }
}

Messenger::~Messenger() {
  const auto left = end();
  if (!left.empty()) log::error("alerts_dropped", {{"count", left.size()}, {"why", "it ends"}});
}

std::vector<std::string> Messenger::end() {
  ending_ = true;
  std::vector<std::string> left;
  for (auto& line : lines_) line->letters.close();
  for (auto& line : lines_) {
    line->thread.join();
    // What is left of each is the tail of one row: so it stays in its order.
    for (std::string& json : line->left) {
      std::erase(left, json);
      left.push_back(std::move(json));
    }
  }
  lines_.clear();
  return left;
}

void Messenger::send(const std::string& json) {
  for (auto& line : lines_) {
    ++line->waits;
    if (line->letters.put(json)) continue;
    --line->waits;
    log::error("alert_dropped", {{"by", line->herald->name()}, {"why", "too many wait"}});
  }
}

bool Messenger::heard() const {
  return lines_.empty() ||
         std::ranges::any_of(lines_, [](const auto& line) { return line->waits == 0; });
}

void Messenger::deliver(Line& line) const {
  while (auto json = line.letters.take()) {
    if (ending_ || !deliver_one(line, *json)) {
      line.left.push_back(*std::move(json));
    } else {
      --line.waits;
    }
  }
}

bool Messenger::deliver_one(Line& line, const std::string& json) const {
  Herald& herald = *line.herald;
  int refusals = 0;
  // In its place: an end is never told before its beginning.
  for (int round = 0; round < kHeraldRounds; ++round) {
    Result<void> told;
    for (const Duration before : pace_.tries) {
      if (!wait(before)) return false;
      told = herald.tell(json, ending_);
      if (told) {
        tell_refused(line, json);
        return true;
      }
      if (refusals > 0) break;
    }
    log::error("alert_not_told", {{"by", herald.name()}, {"why", told.error().message}});
    // Whoever answers may have heard it, or have trouble of its own: no other waits for that.
    const bool refused = told.error().code == Code::Refused;
    if (refused && (++refusals >= kHeraldRefusals || !line.letters.empty())) {
      drop_older(line.refused, json);
      if (line.refused.size() == kAlertsQueued) line.refused.pop_front();
      line.refused.push_back(json);
      return true;
    }
    if (!wait(pace_.rests)) return false;
  }
  return true;
}

void Messenger::tell_refused(Line& line, const std::string& heard) const {
  drop_older(line.refused, heard);
  while (!line.refused.empty() && line.letters.empty() && !ending_) {
    const auto told = line.herald->tell(line.refused.front(), ending_);
    // Whoever takes one alert and refuses another refuses just that.
    if (!told && told.error().code != Code::Refused) return;
    line.refused.pop_front();
  }
}

bool Messenger::wait(Duration time) const {
  for (Duration waited{0}; waited < time && !ending_; waited += kLoopWait) {
    std::this_thread::sleep_for(kLoopWait);
  }
  return !ending_;
}

}  // namespace skep::coordinator
