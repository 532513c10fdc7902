#include "agent/runtime/watchers/log_follower.h"

#include <algorithm>
#include <cstddef>

#include "agent/runtime/watchers/engine_json.h"
#include "common/units.h"

namespace skep::agent {
namespace {

constexpr std::size_t kMaxFollowedContainers = 8;
constexpr Bytes kMaxInspectSize = kib(256);

}  // namespace

void LogFrameParser::add(std::string_view bytes, const LineSplitter::Sink& line) {
  while (!bytes.empty()) {
    if (remaining_ == 0) {
      if (header_.size() == kHeaderSize) header_.clear();
      const std::size_t count = std::min(kHeaderSize - header_.size(), bytes.size());
      header_.append(bytes.substr(0, count));
      bytes.remove_prefix(count);
      if (header_.size() < kHeaderSize) return;
      for (std::size_t i = kHeaderSize / 2; i < kHeaderSize; ++i) {
        remaining_ = (remaining_ << 8U) | static_cast<std::uint8_t>(header_[i]);
      }
      continue;
    }
    const std::size_t length = std::min<std::size_t>(remaining_, bytes.size());
    stream().add(bytes.substr(0, length), line);
    bytes.remove_prefix(length);
    remaining_ -= static_cast<std::uint32_t>(length);
  }
}

bool LogFollower::follow(const std::string& container) {
  const bool known = std::any_of(followed_.begin(), followed_.end(), [&](const auto& entry) {
    return entry.second.container == container;
  });
  if (known) return true;
  if (followed_.size() >= kMaxFollowedContainers) return false;
  followed_[streams_.open("/containers/" + container + "/json")].container = container;
  return true;
}

bool LogFollower::handle(const StreamChunk& chunk, std::vector<Event>& events) {
  const auto it = followed_.find(chunk.id);
  if (it == followed_.end()) return false;
  Followed& entry = it->second;
  if (!entry.inspecting) {
    if (chunk.status == 200) {
      entry.frames.add(chunk.bytes, [&](std::string_view line) {
        events.emplace_back(LogLine{entry.container, std::string(line)});
      });
    }
    if (chunk.ended) followed_.erase(it);
    return true;
  }
  if (entry.inspect.size() < kMaxInspectSize.count) entry.inspect += chunk.bytes;
  if (!chunk.ended) return true;
  Followed next = std::move(entry);
  followed_.erase(it);
  const auto since = chunk.status == 200 ? parse_start_time(next.inspect) : std::nullopt;
  // The container is gone or has never started. The core calls follow() again when it starts.
  if (!since) return true;
  next.inspecting = false;
  next.inspect.clear();
  const StreamId id = streams_.open("/containers/" + next.container +
                                    "/logs?follow=1&stdout=1&stderr=1&since=" + *since);
  followed_[id] = std::move(next);
  return true;
}

}  // namespace skep::agent
