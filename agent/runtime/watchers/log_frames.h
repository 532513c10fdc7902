// Splits Docker's multiplexed log stream into lines.
//
// For a container without a terminal, each frame has an eight-byte header: the stream number, three
// zero bytes, and the payload length as a 32-bit big-endian integer.

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/bounded_output.h"

namespace skep::agent {

class LogFrameParser {
 public:
  /// Consumes `bytes`, which may end anywhere, and calls `line` for each completed line.
  void add(std::string_view bytes, const LineSplitter::Sink& line);

 private:
  static constexpr std::size_t kHeaderSize = 8;

  LineSplitter& stream() { return header_[0] == '\2' ? err_ : out_; }

  std::string header_;
  std::uint32_t remaining_ = 0;  // Payload bytes left in the current frame.
  LineSplitter out_;
  LineSplitter err_;
};

}  // namespace skep::agent
