#include "agent/runtime/watchers/log_frames.h"

#include <algorithm>

namespace skep::agent {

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

}  // namespace skep::agent
