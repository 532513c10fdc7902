// Follows container logs, beginning at each container's latest start.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "agent/core/event.h"
#include "agent/runtime/watchers/streams.h"
#include "common/bounded_output.h"

namespace skep::agent {

/// Splits Docker's multiplexed log stream into lines.
///
/// For a container without a terminal, each frame has an eight-byte header: the stream number,
/// three zero bytes, and the payload length as a 32-bit big-endian integer.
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

class LogFollower {
 public:
  /// `streams` must outlive this object.
  explicit LogFollower(DockerStreams& streams) : streams_(streams) {}

  /// Follows the log until the container stops. Does nothing if it is already being followed.
  /// Returns false if too many containers are being followed.
  bool follow(const std::string& container);

  /// Appends the lines in `chunk` to `events`. Returns false if it belongs to another stream.
  bool handle(const StreamChunk& chunk, std::vector<Event>& events);

 private:
  struct Followed {
    std::string container;
    bool inspecting = true;  // True until the container's start time is known.
    std::string inspect;
    LogFrameParser frames;
  };

  DockerStreams& streams_;
  std::map<StreamId, Followed> followed_;
};

}  // namespace skep::agent
