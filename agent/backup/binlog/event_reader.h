// Splits a binlog into events and verifies their checksums, in a fixed amount of memory.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "agent/backup/binlog/event.h"
#include "common/result.h"

namespace skep::backup::binlog {

/// Reads some of the bytes at `offset` into `buffer`. Returns their number, or 0 at the end.
using Source = std::function<Result<std::size_t>(std::uint64_t offset, std::span<char> buffer)>;
using Sink = std::function<Result<void>(std::string_view bytes)>;

/// Event::body has at most this many bytes.
inline constexpr std::size_t kMaxBodySize = std::size_t{128} * 1024;

/// Malformed input fails with Code::Corrupt. Input that ends early is not malformed, because the
/// server may still be writing it.
class EventReader {
 public:
  explicit EventReader(Source source);

  /// Reads the start of the file, which must come first. Returns false if it is incomplete.
  Result<bool> read_format();

  /// Returns the format description event, as it is once the server has closed the file.
  const std::string& format() const { return format_; }

  /// Returns the next event, unverified, or nullopt at the end. It is valid until consume().
  Result<std::optional<Event>> peek();

  /// Passes all bytes of the event from peek() to `sink`, and verifies them. Returns false if the
  /// event is incomplete.
  Result<bool> consume(const Event& event, const Sink& sink);

  std::uint64_t offset() const { return offset_; }

  /// Continues at `offset`, where an event must start. Otherwise the source is read sequentially.
  void seek(std::uint64_t offset);

  /// Returns a Code::Corrupt error that names the current offset.
  Error malformed(std::string_view problem) const;

 private:
  /// Makes `count` bytes available. Returns false if the input has fewer.
  Result<bool> fill(std::size_t count);
  std::string_view available() const { return {buffer_.data() + begin_, end_ - begin_}; }
  std::string_view take(std::size_t count);

  Source source_;
  std::string format_;
  std::string buffer_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  std::uint64_t offset_ = 0;  // Of buffer_[begin_] in the input.
};

}  // namespace skep::backup::binlog
