#include "common/bounded_output.h"

#include <algorithm>

#include "common/limits.h"

namespace skep {

BoundedOutput::BoundedOutput(Bytes limit) : half_(static_cast<std::size_t>(limit.count / 2)) {}

void BoundedOutput::add(std::string_view bytes) {
  const std::size_t available = half_ - std::min(half_, head_.size());
  head_.append(bytes.substr(0, available));
  bytes.remove_prefix(std::min(available, bytes.size()));
  tail_.append(bytes);
  if (tail_.size() <= 2 * half_) return;
  const std::size_t excess = tail_.size() - half_;
  tail_.erase(0, excess);
  dropped_ += excess;
}

std::string BoundedOutput::text() const {
  const std::size_t excess = tail_.size() - std::min(half_, tail_.size());
  const std::uint64_t cut = dropped_ + excess;
  if (cut == 0) return head_ + tail_;
  return head_ + "\n[... " + std::to_string(cut) + " bytes cut ...]\n" + tail_.substr(excess);
}

void LineSplitter::add(std::string_view bytes, const Sink& sink) {
  while (!bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    const std::size_t available = kMaxLineLength.count - line_.size();
    const std::size_t length =
        std::min(end == std::string_view::npos ? bytes.size() : end, available);
    line_.append(bytes.substr(0, length));
    bytes.remove_prefix(length);
    const bool complete = !bytes.empty() && bytes.front() == '\n';
    if (complete) bytes.remove_prefix(1);
    if (complete || line_.size() == kMaxLineLength.count) emit(sink);
  }
}

void LineSplitter::finish(const Sink& sink) {
  if (!line_.empty()) emit(sink);
}

std::string LineSplitter::last() const {
  return line_.empty() ? last_ : line_;
}

void LineSplitter::emit(const Sink& sink) {
  if (!line_.empty() && line_.back() == '\r') line_.pop_back();
  if (sink) sink(line_);
  if (!line_.empty()) last_ = line_;
  line_.clear();
}

}  // namespace skep
