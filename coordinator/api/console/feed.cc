#include "coordinator/api/console/feed.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <utility>

#include "common/strings.h"
#include "coordinator/model/view/json_output.h"

namespace skep::coordinator {
namespace {

/// How long a stream without changes may stay silent.
constexpr Duration kSourceInterval{500};
constexpr Duration kUnusedAfter{60'000};

std::string server_sent_event(const std::string& name, const std::string& json) {
  return "event: " + name + "\ndata: " + json + "\n\n";
}

}  // namespace

void ConsoleFeed::publish(const std::string& name, Render render) {
  auto document = std::async(std::launch::deferred, [make_json = std::move(render)] {
    Json json = make_json();
    if (!json.is_object()) return Document{};
    std::string text = dump_json(json);
    json.erase("at");
    return Document{std::move(text), std::hash<std::string>()(dump_json(json))};
  });
  const std::lock_guard lock(mutex_);
  documents_[name] = std::move(document);
}

void ConsoleFeed::sample(const Render& render, Tick now) {
  const auto slot = [](Tick at) { return at.time_since_epoch() / kConsoleSampleInterval; };
  const std::lock_guard lock(mutex_);
  if (!samples_.empty() && slot(samples_.back().at) == slot(now)) return;
  samples_.push_back({now, dump_json(render())});
  while (now - samples_.front().at >= kConsoleHistoryLength) samples_.pop_front();
}

void ConsoleFeed::mark_live(Tick now) {
  const std::lock_guard lock(mutex_);
  live_at_ = now;
  stale_cause_.clear();
}

void ConsoleFeed::mark_stale(std::string cause) {
  const std::lock_guard lock(mutex_);
  stale_cause_ = std::move(cause);
}

bool ConsoleFeed::is_in_use(Tick now) const {
  const std::lock_guard lock(mutex_);
  return read_at_ && now - *read_at_ < kUnusedAfter;
}

std::string ConsoleFeed::read(const std::string& name, Tick now) {
  std::unique_lock lock(mutex_);
  read_at_ = now;
  if (name == "source") return source_text(now);
  if (name == "history") return history_text(now);
  if (!documents_.contains(name)) return "";
  const std::shared_future<Document> document = documents_[name];
  lock.unlock();
  return document.get().text;
}

std::string ConsoleFeed::read_events(Cursor& cursor, Tick now) {
  std::unique_lock lock(mutex_);
  read_at_ = now;
  std::string events;
  if (cursor.last_batch) {
    for (const std::string& text : samples_after(cursor.last_sample, now))
      events += server_sent_event("sample", text);
  } else {
    events = server_sent_event("history", history_text(now));
  }
  if (!samples_.empty()) cursor.last_sample = samples_.back().at;
  const std::string source = source_text(now);
  const auto documents = documents_;
  lock.unlock();

  for (const auto& [name, document] : documents) {
    const auto& [text, digest] = document.get();
    if (!text.empty() && std::exchange(cursor.digests[name], digest) != digest)
      events += server_sent_event(name, text);
  }
  if (events.empty() && cursor.last_batch > now - kSourceInterval) return "";
  cursor.last_batch = now;
  return events + server_sent_event("source", source);
}

std::vector<std::string> ConsoleFeed::samples_after(Tick last, Tick now) const {
  std::vector<std::string> texts;
  for (const auto& [at, text] : samples_) {
    if (at > last && now - at < kConsoleHistoryLength) texts.push_back(text);
  }
  return texts;
}

std::string ConsoleFeed::history_text(Tick now) const {
  return fmt::format(R"({{"interval_s":{},"samples":[{}]}})", to_seconds(kConsoleSampleInterval),
                     join(samples_after(Tick::min(), now), ","));
}

std::string ConsoleFeed::source_text(Tick now) const {
  std::string cause = stale_cause_;
  if (cause.empty() && !live_at_) cause = "Waiting for the first status.";
  if (cause.empty() && live_at_ < now - kConsoleStaleAfter)
    cause = "The coordinator is busy, or is waiting for the nodes to connect.";
  return dump_json({{"live", cause.empty()},
                    {"age_s", live_at_ ? Json(to_seconds(now - *live_at_)) : Json()},
                    {"message", cause}});
}

}  // namespace skep::coordinator
