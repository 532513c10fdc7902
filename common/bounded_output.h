// Buffers for processing a program's output in bounded memory.

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "common/units.h"

namespace skep {

/// Keeps the start and the end of a stream, and drops the middle.
class BoundedOutput {
 public:
  /// Keeps at most `limit` bytes, half from each end.
  explicit BoundedOutput(Bytes limit);

  void add(std::string_view bytes);

  /// Returns the kept text. A line such as "[... 4096 bytes cut ...]" marks a dropped part.
  std::string text() const;

 private:
  std::size_t half_;
  std::string head_;
  std::string tail_;  // Grows to twice half_, so that trimming is rare.
  std::uint64_t dropped_ = 0;
};

/// Splits a stream into lines. A line longer than kMaxLineLength is delivered in pieces.
class LineSplitter {
 public:
  using Sink = std::function<void(std::string_view line)>;

  /// Calls `sink` for each line that `bytes` completes, without its "\n" or "\r\n".
  void add(std::string_view bytes, const Sink& sink);
  /// Delivers the final line if it has no line break.
  void finish(const Sink& sink);
  /// Returns the last non-empty line, even if it is incomplete.
  std::string last() const;

 private:
  void emit(const Sink& sink);

  std::string line_;
  std::string last_;
};

}  // namespace skep
